/** What the supervisor keeps for each node: its uplink, its containers, and its ports on localhost. */
import type { Socket } from 'node:net';
import path from 'node:path';
import { ReservedPorts } from '../../networking/services/reserved-ports.js';
import { repeatUntilAborted } from '../../runtime/process/clock.js';
import { tryReadDirectory } from '../../runtime/process/try-read.js';
import { distributedDirectory, distributedPath, type LayoutNode, nodeIdOf } from '../../server/distributed/layout.js';
import type { DistributedNode } from '../../server/node/container/distributed-node.js';
import { LoopbackPorts } from '../../server/node/container/loopback-ports.js';
import type { Isolation } from '../../server/node/container/messages.js';
import { eventLogFile, excessEventLogFile } from '../../server/process/event-log.js';
import { fileLogger } from '../../server/process/file-logger.js';
import type { ProcessPorts } from '../../server/process/process-ports.js';
import { type ClusterPlan, serversOf } from './plan-cluster.js';
import { Uplink } from './uplink.js';

export interface OpenNode extends LayoutNode {
  readonly uplink: Uplink;
  readonly busPort: number;
  /** Absent if the node is simulated. */
  readonly container: DistributedNode | undefined;
}

const PORTS_POLL_MS = 250;
const NODE_LOG = 'node.log';
const HOST_LOGS = ['host.log', eventLogFile, excessEventLogFile];

export class NodeSet {
  readonly #nodes = new Map<string, OpenNode>();
  readonly #loopback: LoopbackPorts;
  readonly #stopping = new AbortController();
  readonly #offering: Promise<void>;
  /** Each is a group of nodes that reach only each other. */
  #cuts: readonly (readonly string[])[] = [];

  constructor(
    private readonly plan: ClusterPlan,
    private readonly clusterId: string,
    private readonly ports: ProcessPorts,
    private readonly onPortsChange: () => void,
  ) {
    this.#loopback = new LoopbackPorts(
      (port, socket) => this.#forward(port, socket),
      (line) => ports.progress.print(line),
      new ReservedPorts(serversOf(plan)),
    );
    this.#offering = this.#offerPorts().catch(() => {});
  }

  /** The ports that nodes offer, but that cannot be opened on localhost. */
  get unavailablePorts(): readonly number[] {
    return this.#loopback.unavailable;
  }

  get(name: string): OpenNode {
    return this.#nodes.get(name)!;
  }

  /** Starts nothing. Idempotent. */
  async open(node: LayoutNode): Promise<void> {
    const { name } = node;
    if (this.#nodes.has(name)) return;
    const { dataDirectory, engine, hasRealNodes } = this.plan;
    const uplink = new Uplink(this.plan.ports.nats);
    const busPort = await uplink.listen();
    const logger = fileLogger(distributedPath(dataDirectory, name, NODE_LOG));
    const deps = {
      clock: this.ports.clock,
      logger,
      dataDirectory,
      busPort,
      isolation: () => this.#isolationOf(name),
      archivedLogs: () => this.#archivedLogsOf(name),
    };
    const container = hasRealNodes ? engine!.openNode(nodeIdOf(this.clusterId, name), deps) : undefined;
    this.#nodes.set(name, { ...node, uplink, busPort, container });
  }

  /** Deletes the node's containers and its volume. Its agent must have stopped. Idempotent. */
  async purge(name: string): Promise<void> {
    this.#nodes.get(name)?.uplink.close();
    this.#nodes.delete(name);
    const print = (line: string): void => this.ports.logger.info({ part: name }, line);
    await this.plan.engine?.purgeNode(nodeIdOf(this.clusterId, name), { print });
  }

  /** Resolves once the nodes whose agents run have the new rules. */
  async setCuts(cuts: readonly (readonly string[])[]): Promise<void> {
    const changed = new Set([...this.#cuts, ...cuts].flat());
    this.#cuts = cuts;
    const nodes = [...this.#nodes.values()].filter(({ name }) => changed.has(name));
    for (const { name, uplink } of nodes) uplink.setCut(this.#isCut(name));
    await Promise.all(nodes.map(async ({ container }) => container?.applyIsolation()));
  }

  async close(): Promise<void> {
    this.#stopping.abort();
    await this.#offering;
    await this.#loopback.close();
    for (const { uplink } of this.#nodes.values()) uplink.close();
  }

  #isCut(name: string): boolean {
    return this.#cuts.some((group) => group.includes(name));
  }

  #isolationOf(name: string): Isolation {
    const groups = this.#cuts.filter((group) => group.includes(name));
    if (groups.length === 0) return undefined;
    const isReached = (other: string): boolean => other !== name && groups.every((group) => group.includes(other));
    return [...this.#nodes.values()].flatMap((other) => (isReached(other.name) && other.container?.address) || []);
  }

  /** The first node outside the sites also archives the control plane's logs and Events. */
  #archivedLogsOf(name: string): string[] {
    const inPart = (part: string, file: string): string => path.join(distributedDirectory, part, file);
    const own = inPart(name, NODE_LOG);
    if ([...this.#nodes.values()].find(({ site }) => site === undefined)?.name !== name) return [own];
    const hosts = tryReadDirectory(distributedPath(this.plan.dataDirectory)).filter((part) => part.startsWith('host-'));
    const ofHosts = hosts.flatMap((host) => HOST_LOGS.map((file) => inPart(host, file)));
    return [own, 'troupe.log', 'gateway.log', ...ofHosts];
  }

  #offerPorts(): Promise<void> {
    return repeatUntilAborted(
      this.ports.clock,
      () => PORTS_POLL_MS,
      this.#stopping.signal,
      async () => {
        const offered = [...this.#nodes.values()].flatMap(({ container }) => container?.offeredPorts ?? []);
        const before = this.unavailablePorts.join();
        await this.#loopback.set([...new Set(offered)]);
        if (this.unavailablePorts.join() !== before) this.onPortsChange();
      },
    );
  }

  /** Like a load balancer, it prefers the nodes that reach the whole cluster. It still reaches a site that is cut off. */
  #forward(port: number, socket: Socket): void {
    const offering = [...this.#nodes.values()].filter(
      ({ container }) => container?.isConnected && container.offeredPorts.includes(port),
    );
    const central = offering.filter(({ site }) => site === undefined);
    const node = central.find(({ name }) => !this.#isCut(name)) ?? offering[0];
    if (node) node.container!.forward(port, socket);
    else socket.destroy();
  }
}
