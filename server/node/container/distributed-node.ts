/**
 * One node of a distributed cluster, as its supervisor sees it. The agent is an ordinary `troupe node-agent` that dials
 * NATS with its own key. A `docker exec` connection carries that connection and the forwarded ports.
 */
import type { Socket } from 'node:net';
import { findHostPathHold } from '../host-path-holds.js';
import { Link } from '../../../bus/link/link.js';
import { LinkStreams } from '../../../bus/link/link-streams.js';
import { dialAsStream, streamOfSocket } from '../../../bus/link/socket-stream.js';
import { removeForcibly } from '../../../node-agent/containers/docker/remove.js';
import type { HostMount } from '../../../node-agent/volumes/held-host-paths.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { EnginePart, PartEvents } from '../../distributed/part-events.js';
import type { ProcessPorts } from '../../process/process-ports.js';
import { openMachineLogins } from '../machine-logins.js';
import { type LogCursors, readLogPieces } from './log-mirror.js';
import type { BridgeAddress, DistributedNodePollReply, DistributedNodeStart, Isolation } from './messages.js';
import type { NodeContainers } from './node-containers.js';
import { startNodeProcess } from './node-process.js';

export interface DistributedNodeDependencies extends Pick<ProcessPorts, 'clock' | 'logger'> {
  readonly dataDirectory: string;
  /** The loopback port through which the agent reaches NATS. */
  readonly busPort: number;
  readonly isolation: () => Isolation;
  /** The files, relative to the data directory, that this node's log archive takes. */
  readonly archivedLogs: () => readonly string[];
}

interface Session {
  readonly link: Link;
  readonly streams: LinkStreams;
  readonly pid: number;
}

/** A new port is offered on localhost within this time. */
const POLL_MS = 500;

export class DistributedNode {
  address: BridgeAddress | undefined;
  /** As last reported. They are kept while the agent restarts, because its pods still serve. */
  offeredPorts: readonly number[] = [];
  #session: Session | undefined;

  constructor(
    private readonly containers: NodeContainers,
    private readonly deps: DistributedNodeDependencies,
  ) {}

  get isConnected(): boolean {
    return this.#session !== undefined;
  }

  /** Starts the node's containers if they do not run, and then its agent. */
  startAgent(start: DistributedNodeStart, events: PartEvents): EnginePart {
    const stopping = new AbortController();
    return {
      exited: this.#run(start, events, stopping.signal).catch((error: Error) => error.message),
      kill: (signal) => {
        stopping.abort();
        this.#signal(signal);
      },
      reload: async () => {},
    };
  }

  /** Resolves once the node's rules match its isolation. A node without an agent gets them when that starts. */
  async applyIsolation(): Promise<void> {
    if (this.#session) await this.#poll(this.#session.link);
  }

  forward(port: number, socket: Socket): void {
    this.#session?.streams.connect(streamOfSocket(socket), 'port', port);
  }

  async powerOff(): Promise<void> {
    this.offeredPorts = [];
    this.address = undefined;
    await this.containers.powerOff();
  }

  #signal(signal: NodeJS.Signals): void {
    const session = this.#session;
    if (!session) return;
    // A stalled agent reads no messages.
    if (signal === 'SIGKILL') void this.containers.killProcess(session.pid).catch(() => session.link.close());
    else session.link.notify('stop');
  }

  /** Resolves with the cause when the agent has exited. */
  async #run(start: DistributedNodeStart, events: PartEvents, signal: AbortSignal): Promise<string> {
    const { containers } = this;
    const progress = { print: events.onLine };
    if (!(await containers.findAddress())) await containers.discard();
    await containers.ensure(progress);
    this.address = await containers.findAddress();
    const { connection, ended } = await startNodeProcess(containers, 'distributed-agent', progress);
    const link = new Link(connection);
    const failure = await this.#serve(link, start, events, signal).catch((error: Error) => error.message);
    this.#session = undefined;
    link.close();
    const cause = (await ended) ?? failure ?? 'its process has ended';
    // The container's mount of the socket goes stale if the engine restarts with live-restore.
    if (cause.startsWith('no Docker Engine')) await removeForcibly(containers.engine, containers.name);
    return cause;
  }

  /** Rejects if the agent fails to start, or stops answering as one that has. */
  async #serve(link: Link, start: DistributedNodeStart, events: PartEvents, signal: AbortSignal): Promise<undefined> {
    const streams = this.#handleCalls(link);
    const { pid } = await this.#poll(link);
    if (signal.aborted) return;
    this.#session = { link, streams, pid };
    await Promise.all([link.call('start', start).then(events.onReady), this.#pollUntilClosed(link, events)]);
  }

  #handleCalls(link: Link): LinkStreams {
    const { dataDirectory, busPort, logger } = this.deps;
    const streams = new LinkStreams(link);
    streams.handle('bus', () => dialAsStream('127.0.0.1', busPort));
    link.handle('log', ([level, fields, message]: [keyof Logger, Record<string, unknown>, string]) =>
      logger[level](fields, message),
    );
    link.handle('logins', openMachineLogins(this.deps));
    link.handle('find-hold', (mount: HostMount) => findHostPathHold(dataDirectory, mount));
    return streams;
  }

  async #pollUntilClosed(link: Link, { onReady }: PartEvents): Promise<never> {
    const { clock, dataDirectory, archivedLogs } = this.deps;
    for (let cursors = await link.call<LogCursors>('mirror', []); ; await sleep(clock, POLL_MS)) {
      const { ports } = await this.#poll(link);
      if (ports && this.deps.isolation()) onReady(); // It cannot register while it is cut off.
      const pieces = readLogPieces(dataDirectory, cursors, archivedLogs());
      if (pieces.length > 0) cursors = await link.call<LogCursors>('mirror', pieces);
    }
  }

  async #poll(link: Link): Promise<DistributedNodePollReply> {
    const reply = await link.call<DistributedNodePollReply>('poll', this.deps.isolation());
    this.offeredPorts = reply.ports ?? this.offeredPorts;
    return reply;
  }
}
