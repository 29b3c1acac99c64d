/**
 * Runs this cluster's node agent in a container on the engine's machine, and restarts it when it or the engine stops.
 * One `docker exec` connection carries the bus, the pods' API connections and the forwarded ports, so nothing depends on
 * the engine's port publishing or file sharing.
 */
import { realpathSync } from 'node:fs';
import { hostname } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { findHostPathHold } from '../host-path-holds.js';
import { Link } from '../../../bus/link/link.js';
import { LinkStreams } from '../../../bus/link/link-streams.js';
import { relayBus } from '../../../bus/link/linked-bus.js';
import type { DataPathReport } from '../../../networking/services/data-path.js';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { removeForcibly } from '../../../node-agent/containers/docker/remove.js';
import type { HostMount } from '../../../node-agent/volumes/held-host-paths.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { BackOff } from '../../../schemas/back-off.js';
import { features } from '../../features.js';
import type { StallLimitFlag } from '../../flags/containment-flags.js';
import { TEST_SIGNAL, writeDataPathState } from '../data-path-file.js';
import { openMachineLogins } from '../machine-logins.js';
import type { Machine, MachineDependencies } from '../machine.js';
import { reservedPortsOf } from '../reserved-machine-ports.js';
import type { MachineChoice } from '../resolve-machine-options.js';
import { readContainerRecord, removeContainerRecord, writeContainerRecord } from './container-record.js';
import { type LogCursors, readLogPieces } from './log-mirror.js';
import { LoopbackPorts } from './loopback-ports.js';
import type { NodePoll, NodePollReply, NodeStart, RelayedServer } from './messages.js';
import { NodeContainers } from './node-containers.js';
import { startNodeProcess } from './node-process.js';
import { dialAsStream, streamOfSocket } from '../../../bus/link/socket-stream.js';

export interface ContainerNodeOptions {
  readonly name: string;
  /** The flags for the agent. */
  readonly choice: MachineChoice & StallLimitFlag & { readonly edgePorts: string };
}

const LOOPBACK = '127.0.0.1';
/** A new port is offered on localhost within this time. */
const POLL_MS = 500;
const RETRY_MS = { first: 1_000, max: 10_000 };
const STOP_MS = 20_000;

interface Session {
  readonly link: Link;
  readonly streams: LinkStreams;
  readonly ended: Promise<string | undefined>;
}

/** Resolves once the node is registered. Throws a one-line Error. */
export async function startContainerNode(
  docker: DockerAddress,
  options: ContainerNodeOptions,
  deps: MachineDependencies,
): Promise<Machine> {
  const isNew = readContainerRecord(deps.dataDirectory) === undefined;
  const directory = realpathSync(deps.dataDirectory);
  writeContainerRecord(deps.dataDirectory, { docker, edgePorts: options.choice.edgePorts, directory });
  const containers = new NodeContainers(docker, deps.clusterId, deps.clock);
  const node = new ContainerNode(containers, options, deps);
  await node.start().catch(async (error: Error) => {
    // After a failed first start, the cluster may still choose the other location.
    if (isNew)
      await containers.remove(true).then(
        () => removeContainerRecord(deps.dataDirectory),
        () => {},
      );
    throw error;
  });
  return { nodeNames: [options.name], registered: Promise.resolve(), stop: () => node.stop() };
}

class ContainerNode {
  readonly #stopping = new AbortController();
  readonly #ports: LoopbackPorts;
  /** The loopback ports of this process's servers, by the address at which the container relays to them. */
  readonly #relayed = new Map<string, Promise<number | undefined>>();
  #session: Session | undefined;
  #dataPathRequests = 0;

  constructor(
    private readonly containers: NodeContainers,
    private readonly options: ContainerNodeOptions,
    private readonly deps: MachineDependencies,
  ) {
    this.#ports = new LoopbackPorts(
      (port, socket) => this.#session?.streams.connect(streamOfSocket(socket), 'port', port),
      (line) => this.#report(line),
      reservedPortsOf(deps),
    );
  }

  async start(): Promise<void> {
    void this.#supervise(await this.#open());
    await writeDataPathState(this.deps.dataDirectory, { pid: process.pid, requests: 0 });
    process.on(TEST_SIGNAL, () => void this.#saveDataPathReport(true));
    void this.#saveDataPathReport(false);
  }

  /** Commands on this machine read the result from this data directory. */
  async #saveDataPathReport(testsAgain: boolean): Promise<void> {
    const report = await this.#session?.link.call<DataPathReport>('data-path', testsAgain).catch(() => undefined);
    if (testsAgain) this.#dataPathRequests++;
    const state = { requests: this.#dataPathRequests, ...(report && { pid: process.pid, report }) };
    await writeDataPathState(this.deps.dataDirectory, state).catch(() => {});
  }

  /** Pods and the ingress proxy keep running. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#ports.close();
    this.#session?.link.close();
    await Promise.race([this.#session?.ended, pause(STOP_MS, undefined, { ref: false })]);
  }

  #report(line: string): void {
    this.deps.progress.print(line);
    this.deps.logger.warn({}, line);
  }

  async #open(): Promise<Session> {
    const { containers, deps } = this;
    await containers.ensure(deps.progress);
    const { connection, ended } = await startNodeProcess(containers, 'agent', deps.progress);
    const link = new Link(connection);
    const streams = new LinkStreams(link);
    this.#session = { link, streams, ended };
    relayBus(deps.bus, link, streams);
    link.handle('log', ([level, fields, message]: [keyof Logger, Record<string, unknown>, string]) =>
      deps.logger[level](fields, message),
    );
    link.handle('logins', openMachineLogins(deps));
    link.handle('find-hold', (mount: HostMount) => findHostPathHold(deps.dataDirectory, mount));
    link.handle('open-server', (server: RelayedServer) => this.#openServer(server));
    streams.handle('server', (port: number) => dialAsStream(LOOPBACK, port));
    for (const feature of features)
      feature.serveContainerNode?.({ ...deps, link, streams, nodeName: this.options.name });
    try {
      await link.call('start', this.#startMessage());
      return this.#session;
    } catch (error) {
      link.close();
      const reason = (await ended) ?? (error as Error).message;
      // The container's mount of the socket goes stale if the engine restarts with live-restore.
      if (reason.startsWith('no Docker Engine')) await removeForcibly(containers.engine, containers.name);
      throw new Error(`failed to start the node in the container ${containers.name}: ${reason}`);
    }
  }

  #startMessage(): NodeStart {
    const { clusterId, serviceRange, services6, network, controlPlaneEndpoints } = this.deps;
    const { ingressProxy, openPodsApi } = this.deps;
    return {
      choice: this.options.choice,
      context: {
        name: this.options.name,
        clusterId,
        serviceRange,
        services6,
        network,
        controlPlaneEndpoints,
      },
      clientHost: hostname().toLowerCase(),
      isIngressProxyOff: ingressProxy?.isOff === true,
      hasPodsApi: openPodsApi !== undefined,
    };
  }

  /** Returns the loopback port to which the container's connections go. */
  #openServer({ kind, address, port }: RelayedServer): Promise<number | undefined> | undefined {
    const { openPodsApi, openPort } = this.deps;
    const key = kind === 'api' ? `${address}:${port}` : kind;
    const opening =
      this.#relayed.get(key) ??
      (kind === 'api' ? openPodsApi?.(LOOPBACK, { address, port }) : openPort?.(this.options.name, LOOPBACK));
    if (opening) this.#relayed.set(key, opening);
    return opening;
  }

  async #supervise(first: Session): Promise<void> {
    const { signal } = this.#stopping;
    for (let session: Session | undefined = first; session; session = await this.#reopen()) {
      await this.#poll(session.link).catch(() => {});
      session.link.close();
      await this.#ports.close();
      if (signal.aborted) return;
      this.#report("The node's agent or the Docker Engine has stopped. Troupe restarts the node when it can.");
    }
  }

  async #poll(link: Link): Promise<void> {
    const { signal } = this.#stopping;
    for (let cursors: LogCursors | undefined; ; await pause(POLL_MS, undefined, { signal })) {
      const pieces: NodePoll = cursors ? readLogPieces(this.deps.dataDirectory, cursors) : [];
      const reply = await link.call<NodePollReply>('poll', pieces);
      cursors = reply.cursors;
      if (!signal.aborted) await this.#ports.set(reply.ports);
    }
  }

  /** Returns undefined if this process is stopping. */
  async #reopen(): Promise<Session | undefined> {
    const { signal } = this.#stopping;
    const backOff = new BackOff(RETRY_MS.first, RETRY_MS.max);
    for (let last = ''; !signal.aborted;) {
      try {
        await pause(backOff.next(), undefined, { signal });
        const session = await this.#open();
        this.deps.progress.print('The node is running again.');
        return session;
      } catch (error) {
        const { message } = error as Error;
        if (message !== last && !signal.aborted) this.#report(`Waiting: ${message}`);
        last = message;
      }
    }
    return undefined;
  }
}
