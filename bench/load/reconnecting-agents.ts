/**
 * Simulated agents that each have their own NATS connection. The connections pass through a relay in this process,
 * which counts their bytes and can break all of them at once.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Ask, type AskOptions, AskTimeoutError } from '../../bus/bus.js';
import { ForwardingBus } from '../../bus/forwarding-bus.js';
import { connectNatsBus } from '../../bus/nats-bus.js';
import { SimulatedFleet } from '../../node-agent/node/simulated-fleet.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { TooManyRequestsError } from '../../schemas/errors.js';
import { serviceFeed } from '../../schemas/messages/service-feeds.js';
import { answerParent } from '../harness/subprocess.js';

export type AgentsCommand =
  | { readonly kind: 'start'; readonly natsPort: number; readonly names: readonly string[] }
  | { readonly kind: 'cut' | 'restore' | 'count' };

/** Counted since the last `restore`. */
export interface AgentCounts {
  /** In both directions, without IP headers. */
  readonly bytes: number;
  /** Agents whose heartbeat has been acknowledged. */
  readonly connected: number;
  /** Full registrations, as opposed to resumed sessions. */
  readonly registrations: number;
  /** Requests that a host rejected with 429. */
  readonly deferred: number;
  readonly resumes: number;
  readonly timeouts: number;
  /** Since the start of the process. */
  readonly containersStarted: number;
}

/** The number of agents that start concurrently. */
const TOGETHER = 50;
const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };

const sockets = new Set<Socket>();
const connected = new Set<string>();
const NO_COUNTS = { bytes: 0, registrations: 0, deferred: 0, resumes: 0, timeouts: 0 };
let counts = { ...NO_COUNTS };
let containersStarted = 0;
/** While the link is cut, new connections are held, so that all of them continue at the same moment. */
let held: Set<() => void> | undefined;

class CountingBus extends ForwardingBus {
  override async ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    try {
      const answer = await super.ask(subject, ask, options);
      if (ask.method === 'register') counts.registrations++;
      if (ask.method === 'resume') counts.resumes++;
      return answer;
    } catch (error) {
      if (error instanceof TooManyRequestsError) counts.deferred++;
      if (error instanceof AskTimeoutError) counts.timeouts++;
      throw error;
    }
  }
}

function relay(client: Socket, natsPort: number): void {
  const forward = (from: Socket, to: Socket) => {
    sockets.add(from);
    from.on('data', (chunk) => (counts.bytes += chunk.length));
    from.on('error', () => undefined); // 'close' follows.
    from.on('close', () => {
      sockets.delete(from);
      to.destroy();
    });
    from.pipe(to);
  };
  const open = () => {
    const server = connect({ host: '127.0.0.1', port: natsPort, noDelay: true });
    forward(client, server);
    forward(server, client);
  };
  if (!held) return open();
  held.add(open);
  client.on('error', () => undefined).on('close', () => held?.delete(open));
}

async function start(natsPort: number, names: readonly string[]): Promise<void> {
  const server = createServer({ noDelay: true }, (client) => relay(client, natsPort));
  await once(server.listen({ host: '127.0.0.1', port: 0, backlog: names.length }), 'listening');
  const servers = [`nats://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const startAgent = async (name: string) => {
    const bus = await connectNatsBus({ cluster: 'troupe', servers, identity: { role: 'agent', name }, ...ports });
    const fleet = new SimulatedFleet({ bus: new CountingBus(bus), logger: silentLogger, ...ports });
    const { agent, runtime } = await fleet.add(name);
    runtime.watch(({ kind }) => {
      if (kind === 'started') containersStarted++;
    });
    agent.feeds.subscribe(serviceFeed);
    agent.feeds.onAnswered(() => connected.add(name));
  };
  for (let first = 0; first < names.length; first += TOGETHER)
    await Promise.all(names.slice(first, first + TOGETHER).map(startAgent));
}

answerParent<AgentsCommand>(async (command): Promise<AgentCounts> => {
  if (command.kind === 'start') await start(command.natsPort, command.names);
  if (command.kind === 'cut') {
    held = new Set();
    for (const socket of sockets) socket.destroy();
  }
  if (command.kind === 'restore') {
    const waiting = held ?? [];
    held = undefined;
    counts = { ...NO_COUNTS };
    connected.clear();
    for (const open of waiting) open();
  }
  return { ...counts, containersStarted, connected: connected.size };
});
