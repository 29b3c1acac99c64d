/** What a feature can add to the server processes. See README.md. */
import type { Readable } from 'node:stream';
import type { NodeLogSinks } from '../actors/node-links/node-log-sinks.js';
import type { AddPlugins } from '../admission/default-plugins.js';
import type { Bus } from '../bus/bus.js';
import type { Link } from '../bus/link/link.js';
import type { LinkStreams } from '../bus/link/link-streams.js';
import type { ServiceAccountTokens } from '../gateway/access/service-account-tokens.js';
import type { GatewayOptions, GatewayServer } from '../gateway/gateway-server.js';
import type { QueryRoutes } from '../gateway/node-queries/query-routes.js';
import type { RequestProxy } from '../gateway/proxy-port.js';
import type { ContainerRuntime } from '../node-agent/containers/container-runtime.js';
import type { StartAsRoot } from '../runtime/process/root-process.js';
import type { AgentFeatures } from '../node-agent/node/agent-features.js';
import type { ReportDamage } from '../node-agent/offline/checkpoint-file.js';
import type { ActorDefinition } from '../runtime/actor/actor.js';
import type { Contained } from '../runtime/containment/containment.js';
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Random } from '../runtime/process/random.js';
import type { Controller } from '../runtime/reconcile/controller.js';
import type { MemberBids } from '../runtime/reconcile/member-bids.js';
import type { NamespaceGuards } from '../runtime/reconcile/namespace-guards.js';
import type { SnapshotStore } from '../runtime/snapshots/snapshot-store.js';
import type { ResourceCaches } from '../runtime/views/resource-cache.js';
import type { ResourceClient } from '../runtime/writes/resource-client.js';
import type { CustomResourceDefinition } from '../schemas/custom/definition.js';
import type { FeatureFlags } from '../server/flags/feature-flags.js';
import type { LogArchiveLimits } from '../server/flags/log-archive-flags.js';
import type { ProcessContext } from '../server/process/process-ports.js';
import type { Progress } from '../server/process/progress.js';

export interface Feature {
  readonly name: string;
  /** Sets of CRDs, each of one API group. A set is installed when one of its types is first requested. */
  readonly definitions?: readonly (readonly CustomResourceDefinition[])[];
  /** Admission plugins, by their position among the default ones. */
  readonly plugins?: AddPlugins;
  /** The types of the actors that `host` returns. */
  readonly actorTypes?: readonly string[];
  /** Called once in each process that runs actors and controllers. Starts nothing. */
  host?(deps: HostDependencies): HostParts;
  /** Handlers of paths below `/troupe/v1`, whose permissions are in gateway/access/query-permissions.ts. */
  readonly queries?: QueryRoutes;
  /** Called once for each API server that listens on a socket. */
  gateway?(deps: GatewayContext): GatewayParts;
  /** Checks the flags before anything starts, and returns what listens beside the API. Throws a one-line Error. */
  prepareListener?(flags: ListenerFlags, context: ProcessContext): Promise<Listen | undefined>;
  /** Serves the page of `troupe up` on the first free one of these loopback ports, and resolves with that port. */
  readonly servePage?: (gateway: GatewayServer, ports: readonly number[], context: ProcessContext) => Promise<number>;
  /** Called once before a process creates its node agents. */
  node?(context: NodeContext): Promise<NodeParts>;
  /** Called in `troupe up` for each connection to a node in a container, to add handlers. */
  serveContainerNode?(context: ContainerNodeContext): void;
  /** Called on each control-plane node, outside its hosts. Returns the function that stops what it has started. */
  startClient?(context: ClientContext): () => void;
  /** Called by `troupe down` once the agent and the containers have stopped. Never rejects. */
  beforeContainerRemoval?(node: StoppedNode): Promise<void>;
  /** Removes what the feature has left on a node for other programs. */
  cleanUpNode?(usesSystemLogs: boolean, dataDirectory: string): Promise<void>;
}

export interface HostDependencies extends Contained {
  readonly bus: Bus;
  readonly clock: Clock;
  readonly random: Random;
  readonly store: SnapshotStore;
  readonly caches: ResourceCaches;
  readonly kinds: KindCatalog;
  readonly guards: NamespaceGuards;
}

export interface HostParts {
  readonly actors?: readonly ActorDefinition[];
  /** Returns new, unstarted controllers. A simulated host has no `process`. */
  controllers?(process: HostProcess | undefined): readonly Controller[];
  /** Starts work that belongs to no shard, and adds its cleanup to the process. */
  start?(process: HostProcess): void;
  /** A port of the node links. */
  readonly logSinks?: NodeLogSinks;
  /** A port of the autoscaler. */
  readonly memberBids?: MemberBids;
}

/** What only a real host has: files, flags, and access to the API over HTTPS. */
export interface HostProcess extends ProcessContext {
  readonly name: string;
  readonly flags: FeatureFlags;
  readonly api: { url(): Promise<string>; caPem(): string };
  readonly tokens: ServiceAccountTokens;
  readonly client: ResourceClient;
}

export interface GatewayContext extends GatewayOptions {
  readonly bus: Bus;
  readonly proxy: RequestProxy;
  /** Creates a proxy whose connections do not count toward the limit of `proxy`. */
  createProxy(sessionsMax: number): RequestProxy;
  /** The CAs of this API, the one that signs its certificate first. */
  readonly caPem: () => string;
}

export type GatewayParts = Pick<GatewayOptions, 'metricsRoutes' | 'federation'>;

export type ListenerFlags = FeatureFlags & { readonly authenticationConfig?: string };

/** Starts listening. Throws a one-line Error. */
export type Listen = (gateway: GatewayServer, apiHost: string) => Promise<void>;

export interface NodeContext extends Pick<ProcessContext, 'dataDirectory' | 'logger' | 'metrics'> {
  readonly clock: Clock;
  readonly progress: Pick<Progress, 'print'>;
  readonly logLimits: LogArchiveLimits | undefined;
  /** Absent for simulated nodes. */
  readonly machine?: {
    readonly usesSystemLogs: boolean;
    /** Whether packages may be installed without asking. */
    readonly mayInstall: boolean;
    readonly reportDamage: ReportDamage;
    /** Absent if the agent is root. */
    readonly startAsRoot?: StartAsRoot | undefined;
    /** Set in the node's container: the connection to `troupe up`. */
    readonly userLink?: NodeContainerLink | undefined;
    /** For an agent in a container: where it sees the root directory of host paths. */
    readonly hostRoot?: string | undefined;
  };
}

export interface NodeContainerLink {
  readonly link: Link;
  readonly streams: LinkStreams;
}

export interface ContainerNodeContext
  extends NodeContainerLink,
    Pick<NodeContext, 'dataDirectory' | 'clock' | 'logger'> {
  readonly random: Random;
  readonly nodeName: string;
}

export interface NodeParts extends AgentFeatures {
  readonly exporter?: { scrape(): Promise<Readable>; stop(): Promise<void> };
}

export interface ClientContext extends Pick<NodeContext, 'dataDirectory' | 'clock' | 'logger' | 'progress'> {
  /** The path of an administrator's kubeconfig, whose content may change. */
  readonly kubeconfig: string;
  readonly node: string;
  /** Whether a machine is still a control-plane node. */
  readonly isMember: (node: string) => boolean;
}

export interface StoppedNode {
  readonly dataDirectory: string;
  readonly runtime: Pick<ContainerRuntime, 'readLog'>;
  readonly clock: Clock;
  readonly print: (line: string) => void;
}
