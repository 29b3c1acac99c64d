/**
 * The actors of a cluster, and the configuration that they and the controllers need. Embedded and multi-process
 * clusters run the same ones.
 */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import type { CertificateAuthority } from '../../actors/controllers/access/certificate-controller.js';
import type { SecretTokens } from '../../actors/controllers/access/secret-tokens-controller.js';
import { nodeLinkDefinitions } from '../../actors/node-links/definitions.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import { NodeSites } from '../../actors/node-links/sites/node-sites.js';
import type { TokenIssuer } from '../../actors/node-links/token-issuer.js';
import { schedulerDefinitions } from '../../actors/scheduler/definitions.js';
import { defaultConfiguration, type SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import type { FrontProxy } from '../../runtime/aggregation/remote-servers.js';
import { NO_ROUTES } from '../../runtime/views/pod-routes.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { BalancerSetting } from '../../schemas/addresses/balancer-pool.js';
import type { PodRanges } from '../../schemas/addresses/pod-ranges.js';
import { HOST_PARTS, PORTS, type WiringPorts } from './wiring-ports.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import type { HostParts, HostProcess } from '../../features/feature.js';
import { features } from '../features.js';
import type { FastReplacement } from '../../schemas/kinds/core/node-failure.js';

export const actorTypes: readonly string[] = [
  'auctioneer',
  'bidder',
  'node-link',
  'node-link-keeper',
  ...features.flatMap((feature) => feature.actorTypes ?? []),
];

export interface ClusterFacts {
  /** All trusted CA certificates. Read each time a controller is created. */
  readonly caCertificatePem: string;
  /** The seed from which node CIDRs are derived. Set if the CA has been rotated, so that the CIDRs do not change. */
  readonly rangesSeed?: string | undefined;
  readonly tokens: TokenIssuer & SecretTokens;
  readonly csrSigner: CertificateAuthority;
  readonly frontProxy: FrontProxy;
  readonly scheduler?: SchedulerConfiguration | undefined;
  /** The default CIDR is used if absent. */
  readonly serviceRange?: string;
  readonly podRanges?: PodRanges | undefined;
  readonly balancerPool?: BalancerSetting | undefined;
  readonly nodeGraceMs?: number | undefined;
  readonly fastReplacement?: FastReplacement | undefined;
  readonly imagePullsMax?: number | undefined;
  /** With `--no-controllers`, the shards of controllers and the scheduler are claimed, but nothing runs in them. */
  readonly areControllersOff?: boolean;
  /** Absent in the simulation. */
  readonly process?: HostProcess;
  /**
   * How long scheduling pauses after the store may have lost its latest commits, so that agents can report what they
   * run. Absent for a store that cannot lose commits.
   */
  readonly holdAfterGenerationBumpMs?: number;
}

@injectable()
export class ClusterActors {
  constructor(
    @inject(TypeCaches) private readonly caches: TypeCaches,
    @inject(Heartbeats) private readonly heartbeats: Heartbeats,
    @inject(NodeSites) private readonly sites: NodeSites,
    @inject(HOST_PARTS) private readonly parts: readonly HostParts[],
    @inject(PORTS) private readonly ports: WiringPorts,
  ) {}

  /** Returns the interleaving actors, in start order. */
  definitions(facts: ClusterFacts): readonly ActorDefinition[] {
    const { tokens, scheduler = defaultConfiguration, holdAfterGenerationBumpMs: holdMs = 0 } = facts;
    const { caches, heartbeats, sites } = this;
    const podsGeneration = async () => {
      const { cache, release } = caches.borrow('pods', NO_ROUTES);
      return (await cache.finally(release)).storeGeneration;
    };
    const scheduling = schedulerDefinitions({ holdMs, podsGeneration }, scheduler, this.ports.metrics?.scheduler);
    return [
      ...(facts.areControllersOff ? scheduling.map(switchedOff) : scheduling),
      ...nodeLinkDefinitions({
        caches,
        heartbeats,
        sites,
        logger: this.ports.logger,
        hasMachineRecords: !caches.isSoleWriter,
        tokens,
        serviceRange: facts.serviceRange,
        logSinks: this.parts.find(({ logSinks }) => logSinks)?.logSinks,
        recordSpans: this.ports.tracing?.recordNodeSpans,
      }),
      ...this.parts.flatMap(({ actors = [] }) => actors),
    ];
  }
}

const switchedOff = (definition: ActorDefinition): ActorDefinition => ({
  ...definition,
  resident: [],
  create() {
    throw new ServiceUnavailableError('the scheduler is off, because its process runs with --no-controllers');
  },
});
