/**
 * The requester in the bus benchmark. It has three modes: plain messages (one per request, with its own request IDs and
 * one reply subject), the NATS client's request(), and the bus.
 */
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { connectNatsBus, type NatsBus } from '../../bus/nats-bus.js';
import { answerParent } from '../harness/subprocess.js';

export interface NatsRequestsRun {
  readonly url: string;
  readonly way: 'bare' | 'request' | 'bus';
  readonly inFlight: number;
  readonly measuredMs: number;
}

export interface NatsRequestsResult {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const body = 'x'.repeat(400);
const subjects = 4;

answerParent(async ({ url, way, inFlight, measuredMs }: NatsRequestsRun): Promise<NatsRequestsResult> => {
  const nats = await connect({ servers: url });
  const bus = await connectNatsBus({
    cluster: 'bench',
    identity: { role: 'gateway', name: 'asks' },
    servers: [url],
    clock: new SystemClock(),
    random: new SystemRandom(),
    turn: new SystemTurn(),
  });
  const ask = { bare: bareAsk(nats), request: request(nats), bus: busAsk(bus) }[way];
  await nats.flush();
  await load(ask, inFlight, measuredMs / 3); // JIT warm-up.
  const result = await load(ask, inFlight, measuredMs);
  await nats.close();
  await bus.close();
  return result;
});

type AskOnce = (number: number) => Promise<unknown>;

async function load(ask: AskOnce, inFlight: number, measuredMs: number): Promise<NatsRequestsResult> {
  const startedAt = performance.now();
  const took: number[] = [];
  let number = 0;
  const worker = async () => {
    for (;;) {
      const sentAt = performance.now();
      if (sentAt - startedAt > measuredMs) return;
      await ask(number++);
      took.push(performance.now() - sentAt);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, worker));
  const seconds = (performance.now() - startedAt) / 1_000;
  took.sort((a, b) => a - b);
  const at = (share: number) => took[Math.floor(took.length * share)]!;
  return { perSecond: took.length / seconds, p50Ms: at(0.5), p99Ms: at(0.99) };
}

function bareAsk(nats: NatsConnection): AskOnce {
  const waiting = new Map<number, () => void>();
  nats.subscribe('bare.reply', {
    callback: (_error, { data }) => {
      const number = Buffer.from(data.buffer, data.byteOffset).readUInt32LE(0);
      waiting.get(number)!();
      waiting.delete(number);
    },
  });
  return (number) =>
    new Promise<void>((resolve) => {
      waiting.set(number, resolve);
      const bytes = Buffer.alloc(4 + body.length, body); // The client holds the buffer until the end of the tick.
      bytes.writeUInt32LE(number, 0);
      nats.publish('bare.echo', bytes, { reply: 'bare.reply' });
    });
}

const request =
  (nats: NatsConnection): AskOnce =>
  () =>
    nats.request('bare.echo', body);

const busAsk =
  (bus: NatsBus): AskOnce =>
  (number) =>
    bus.ask(`ask.pods.${number % subjects}`, {
      id: `ask-${number}`,
      address: 'pods/default/web',
      method: 'get',
      message: { text: body },
      budgetMs: 60_000,
      from: 'user',
    });
