/** Which actors a cluster has, and what they and its controllers are made from. Both settings run the same ones. */
import type { CertificateAuthority } from '../../actors/controllers/access/certificate-controller.js';
import type { SecretTokens } from '../../actors/controllers/access/secret-tokens-controller.js';
import { nodeLinkDefinitions } from '../../actors/node-links/definitions.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import type { TokenIssuer } from '../../actors/node-links/token-issuer.js';
import { schedulerDefinitions } from '../../actors/scheduler/definitions.js';
import { defaultConfiguration, type SchedulerConfiguration } from '../../actors/scheduler/profiles/default-profile.js';
import type { ActorDefinition } from '../../runtime/actor/actor.js';
import type { FrontProxy } from '../../runtime/aggregation/remote-servers.js';
import { TypeCaches } from '../../runtime/views/type-caches.js';
import type { BalancerSetting } from '../../schemas/addresses/balancer-pool.js';
import type { PodRanges } from '../../schemas/addresses/pod-ranges.js';
import type { Wiring } from './wiring.js';

export const actorTypes: readonly string[] = ['auctioneer', 'bidder', 'node-link', 'node-link-keeper'];

export interface ClusterFacts {
  /** All authorities that count. It is read whenever a controller is made. */
  readonly caCertificatePem: string;
  /** From which nodes' ranges follow, where the cluster has had another certificate before. */
  readonly rangesSeed?: string | undefined;
  readonly tokens: TokenIssuer & SecretTokens;
  readonly authority: CertificateAuthority;
  readonly frontProxy: FrontProxy;
  readonly scheduler?: SchedulerConfiguration | undefined;
  /** The usual one where absent. */
  readonly serviceRange?: string;
  readonly podRanges?: PodRanges | undefined;
  readonly balancerPool?: BalancerSetting | undefined;
  readonly nodeGraceMs?: number | undefined;
  /** How long nothing is awarded while agents report what they run, once the store may have lost its tail. Absent where it loses nothing. */
  readonly holdAfterRaiseMs?: number;
}

/** The interleaving actors, in the order in which they are served. */
export function clusterActors(wiring: Wiring, facts: ClusterFacts): readonly ActorDefinition[] {
  const { tokens, scheduler = defaultConfiguration, holdAfterRaiseMs: holdMs = 0 } = facts;
  const [caches, heartbeats] = [wiring.get(TypeCaches), wiring.get(Heartbeats)];
  const podsGeneration = async () => (await caches.of('pods')).storeGeneration;
  return [
    ...schedulerDefinitions({ holdMs, podsGeneration }, scheduler),
    ...nodeLinkDefinitions({ caches, heartbeats, tokens, serviceRange: facts.serviceRange }),
  ];
}
