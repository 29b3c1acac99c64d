/**
 * Serves the streams that are opened to a node: to its pods, its kubelet API or one of its ports. Also answers resource
 * usage queries.
 */
import type { Readable } from 'node:stream';
import type { BusStream } from '../../bus/stream.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { IngressProxyStatus } from '../../networking/proxy/ingress-proxy-status.js';
import type { ActiveFaults } from './agent-features.js';
import { InternalError } from '../../schemas/errors.js';
import type { PodStreamOpen, StreamOpen } from '../../schemas/messages/node-link.js';
import type { ClaimUsage, UsageSample } from '../../schemas/messages/node-usage.js';
import type { DataPathReport } from '../../networking/services/data-path.js';
import type { NetworkQuery, NetworkStatus } from '../../networking/services/network-status.js';
import type { ContainerRuntime } from '../containers/container-runtime.js';
import type { AgentEndpoints } from '../kubelet-api/agent-endpoints.js';
import type { CounterReader, UsageReader } from '../cgroups/usage.js';
import type { NodeAgentOptions } from './agent-dependencies.js';
import type { Machine } from './machine.js';
import { type NodeQueryHandler, serveQuery } from './node-queries.js';
import type { SiteMembership } from './site-membership.js';
import type { PodWorker } from '../pod/pod-worker.js';
import { serveStream } from '../pod/pod-streams.js';
import type { PodVolumes } from '../volumes/pod-volumes.js';

/** Diagnostic reports of a node. Each is undefined if the feature is not in use. */
export interface NodeReports {
  /** How the node handles Service addresses. */
  readonly network?: ((question: NetworkQuery) => Promise<NetworkStatus | undefined>) | undefined;
  /** Runs the data path test. */
  readonly testDataPath?: (() => Promise<DataPathReport>) | undefined;
  /** The status of the ingress proxy, with the results of connections to the endpoints of `probedPools`. */
  readonly ingressProxy?: ((probedPools?: readonly string[]) => Promise<IngressProxyStatus | undefined>) | undefined;
  /** The ingress proxy's metrics, in Prometheus format. */
  readonly edgeMetrics?: (() => string) | undefined;
  /** The ingress proxy's request counts for the rules of `Kind/namespace/name`; undefined if it has no such rule. */
  readonly countRequests?: ((source: string) => ReadonlyMap<string, number> | undefined) | undefined;
  /** The node's registry and that of its Service rules, in Prometheus format. */
  readonly ownMetrics?: (() => Promise<string>) | undefined;
  readonly proxyMetrics?: (() => Promise<string>) | undefined;
  /** Starts the node exporter if necessary. Rejects with the reason if it cannot run. */
  readonly scrapeExporter?: (() => Promise<Readable>) | undefined;
  /** The last lines of the ingress proxy's access log. */
  readonly edgeRequests?: ((lines: number) => Promise<string | undefined>) | undefined;
}

/** Access to a real machine. Simulated nodes have none. */
export interface HostAccess {
  /** Loads the usage reader on first use. */
  usage(): Promise<UsageReader & CounterReader>;
  readonly reports?: NodeReports;
  /** Attaches a stream to a pod's pending API connection. Resolves when the connection closes. */
  joinApi?(id: string, stream: BusStream): Promise<void>;
  /** Resolves when the connection closes. Rejects if nothing listens on the port. */
  forwardPort(port: number, stream: BusStream): Promise<void>;
}

export interface NodeStreamsDependencies {
  readonly activeFaults?: () => ActiveFaults | undefined;
  readonly nodeName: string;
  readonly runtime: ContainerRuntime;
  readonly clock: Clock;
  readonly host?: HostAccess | undefined;
  readonly options?: NodeAgentOptions | undefined;
  readonly volumes?: Pick<PodVolumes, 'sizes'>;
  readonly machine: Machine;
  readonly site: Pick<SiteMembership, 'settings'>;
  /** The handlers of gateways' queries, by name. */
  readonly queries: Readonly<Record<string, NodeQueryHandler | undefined>>;
  pods(): Iterable<PodWorker>;
}

export class NodeStreams {
  #endpoints: Promise<AgentEndpoints> | undefined;

  constructor(private readonly deps: NodeStreamsDependencies) {}

  /** Never rejects. An error closes the stream. */
  async serve(open: StreamOpen, stream: BusStream): Promise<void> {
    try {
      if (open.kind === 'nodeHttp') (await this.#loaded()).serve(stream);
      else if (open.kind === 'query') await serveQuery(this.deps.queries, open, stream);
      else if (open.kind === 'api') await this.#joinApi(open.id, stream);
      else if (open.kind === 'nodePort') await this.#forwardPort(open.port, stream);
      else await this.#toPod(open, stream);
    } catch (error) {
      stream.close(new InternalError((error as Error).message));
    }
  }

  async usage(): Promise<UsageSample> {
    return (await this.#loaded()).usage();
  }

  async claimUsage(): Promise<ClaimUsage[]> {
    return (await this.#loaded()).claimUsage();
  }

  #loaded(): Promise<AgentEndpoints> {
    return (this.#endpoints ??= this.#load());
  }

  /** Loaded lazily, because it is rarely used. */
  async #load(): Promise<AgentEndpoints> {
    const [{ AgentEndpoints }, { SimulatedUsage }] = await Promise.all([
      import('../kubelet-api/agent-endpoints.js'),
      import('../kubelet-api/simulated-usage.js'),
    ]);
    const { nodeName, clock, machine, host, options } = this.deps;
    const usage = (await host?.usage()) ?? new SimulatedUsage(clock);
    const pods = () => this.deps.pods();
    const logs = (open: PodStreamOpen, stream: BusStream) => this.#toPod(open, stream);
    return new AgentEndpoints({
      nodeName,
      clock,
      usage,
      options,
      reports: host?.reports,
      sizes: this.deps.volumes?.sizes,
      machine: () => machine,
      pods,
      logs,
    });
  }

  async #joinApi(id: string, stream: BusStream): Promise<void> {
    const { host, site } = this.deps;
    if (!host?.joinApi) throw new Error('cannot open API tunnel: this node does not tunnel API connections for pods');
    if (site.settings) stream.requestRareKeepAlive?.(); // A pod may keep a watch open for months.
    await host.joinApi(id, stream);
  }

  async #forwardPort(port: number, stream: BusStream): Promise<void> {
    const { host } = this.deps;
    if (!host) throw new Error(`dial tcp :${port}: connect: connection refused`);
    await host.forwardPort(port, stream);
    stream.close();
  }

  #toPod(open: PodStreamOpen, stream: BusStream): Promise<void> {
    return serveStream(this.deps.runtime, (wanted) => this.#find(wanted), open, stream, this.deps.activeFaults?.());
  }

  #find({ namespace, pod }: PodStreamOpen): PodWorker | undefined {
    for (const actor of this.deps.pods()) {
      if (actor.pod.metadata.name === pod && actor.pod.metadata.namespace === namespace) return actor;
    }
    return undefined;
  }
}
