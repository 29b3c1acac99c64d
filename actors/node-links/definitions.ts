/** The actor definitions of this directory, for the process that hosts them. */
import type { ActorContext, ActorDefinition } from '../../runtime/actor/actor.js';
import type { Logger } from '../../runtime/process/logger.js';
import { LiveViews } from '../../runtime/views/live-views.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { DEFAULT_SERVICE_RANGE } from '../../schemas/addresses/service-ranges.js';
import { AGENT_ACTOR_TYPE } from '../../schemas/messages/agent-actor.js';
import { nodeFeeds } from '../../schemas/messages/node-feeds.js';
import { ConfigWatch } from './config-watch.js';
import { IngressProxySecrets } from './ingress-proxy-secrets.js';
import { SharedFeeds } from './feeds/shared-feeds.js';
import type { Heartbeats } from './heartbeats.js';
import { NodeLinkActor, type NodeLinkActorDependencies } from './node-link-actor.js';
import { NodeLinkActivator } from './node-link-activator.js';
import { PolicyFeeds } from './policies/policy-feeds.js';
import { PodsByNode } from './pods-by-node.js';
import { RegistrationAdmission } from './registration-admission.js';
import { NodeSites } from './sites/node-sites.js';
import type { TokenIssuer } from './token-issuer.js';

const ORPHAN_SILENCE_MS = 600_000;

export interface NodeLinkDependencies extends Pick<NodeLinkActorDependencies, 'logSinks' | 'recordSpans'> {
  readonly caches: ResourceCaches;
  readonly heartbeats: Heartbeats;
  readonly logger?: Logger;
  /** The process's instance, if controllers share it. */
  readonly sites?: NodeSites;
  /** Whether machines can join, so that their records determine the sites of nodes. Defaults to false. */
  readonly hasMachineRecords?: boolean;
  /** Required for volumes with service account tokens. */
  readonly tokens?: TokenIssuer;
  /** Defaults to `DEFAULT_SERVICE_RANGE`. */
  readonly serviceRange?: string | undefined;
}

/** Returns `node-link` (one per node) and the resident `node-link-keeper`. Serve them in this order. */
export function nodeLinkDefinitions(dependencies: NodeLinkDependencies): ActorDefinition[] {
  const { caches, heartbeats, tokens, serviceRange = DEFAULT_SERVICE_RANGE } = dependencies;
  let shared: SharedFeeds | undefined;
  const pods = new PodsByNode(caches);
  const sites = dependencies.sites ?? new NodeSites(caches);
  const feedsOf = ({ bus, clock }: ActorContext) =>
    (shared ??= new SharedFeeds(nodeFeeds, { caches, pods, sites, bus, clock }));
  let policies: PolicyFeeds | undefined;
  let liveViews: LiveViews | undefined;
  const viewsOf = ({ clock, turn }: ActorContext): LiveViews => (liveViews ??= new LiveViews(caches, clock, { turn }));
  const policiesOf = ({ bus, clock, random }: ActorContext, { siteFeeds }: SharedFeeds, views: LiveViews) =>
    (policies ??= new PolicyFeeds({ views, siteFeeds, bus, clock, random }));
  let admission: RegistrationAdmission | undefined;
  const admissionOf = ({ clock, turn }: ActorContext) =>
    (admission ??= new RegistrationAdmission(clock, turn, dependencies.logger));
  const feedPartsOf = (context: ActorContext) => {
    const feeds = feedsOf(context);
    const views = viewsOf(context);
    return {
      feeds,
      policies: policiesOf(context, feeds, views),
      proxySecrets: new IngressProxySecrets(views, sites, feeds.siteFeeds),
    };
  };
  const parts = {
    caches,
    heartbeats,
    serviceRange,
    sites,
    pods,
    logSinks: dependencies.logSinks,
    recordSpans: dependencies.recordSpans,
    hasMachineRecords: dependencies.hasMachineRecords ?? false,
    configs: new ConfigWatch(caches),
    ...(tokens ? { tokens } : {}),
  };
  return [
    {
      type: 'node-link',
      remoteType: AGENT_ACTOR_TYPE,
      listExisting: async () => (await caches.of('nodes')).list().map(({ name }) => name),
      // An agent that lost its link would register its deleted Node again.
      isOrphan: async (node) =>
        !(await caches.of('nodes')).get(node) && dependencies.heartbeats.isSilentFor(node, ORPHAN_SILENCE_MS),
      create: (context) =>
        new NodeLinkActor(context, { ...parts, admission: admissionOf(context), ...feedPartsOf(context) }),
    },
    {
      type: 'node-link-keeper',
      resident: ['main'],
      create: (context) => new NodeLinkActivator(context, heartbeats, feedsOf(context)),
    },
  ];
}
