/**
 * Measures requests over NATS, with 1 and with 128 in flight. The baselines are plain messages between the same two
 * processes, and the NATS client's `request()`. The three methods alternate.
 */
import { findServer } from '../../test/harness/programs/debian-binary.js';
import { NatsServer } from '../../test/harness/cluster/nats-server.js';
import type { NatsAnswersRun } from '../bare/nats-answers.js';
import { Subprocess } from '../harness/subprocess.js';
import { type Figure, ms, perSecond } from '../harness/report.js';
import type { NatsRequestsResult, NatsRequestsRun } from '../load/nats-requests.js';

const rounds = Number(process.env['BENCH_ROUNDS'] ?? 3);
const measuredMs = 1_500;
const ways = ['bare', 'request', 'bus'] as const;

type Way = (typeof ways)[number];

export async function bus(say: (text: string) => void): Promise<readonly Figure[]> {
  const found = findServer('nats-server');
  if (found.binary === undefined) {
    say(found.why);
    return [];
  }
  const server = await NatsServer.start();
  const [answers, asks] = [Subprocess.start('bare/nats-answers'), Subprocess.start('load/nats-requests')];
  try {
    await answers.ask({ url: server.url } satisfies NatsAnswersRun);
    const measure = (way: Way, inFlight: number) =>
      asks.ask<NatsRequestsResult>({ url: server.url, way, inFlight, measuredMs } satisfies NatsRequestsRun);
    return [...(await compare(1, measure, say)), ...(await compare(128, measure, say))];
  } finally {
    await Promise.all([answers.stop(), asks.stop()]);
    await server.remove();
  }
}

async function compare(
  inFlight: number,
  measure: (way: Way, inFlight: number) => Promise<NatsRequestsResult>,
  say: (text: string) => void,
): Promise<Figure[]> {
  const results: Record<Way, NatsRequestsResult[]> = { bare: [], request: [], bus: [] };
  for (let round = 0; round < rounds; round++) for (const way of ways) results[way].push(await measure(way, inFlight));
  const mean = (way: Way, of: (result: NatsRequestsResult) => number) =>
    results[way].reduce((sum, result) => sum + of(result), 0) / rounds;
  const rate = (way: Way) => mean(way, (result) => result.perSecond);
  say(`${inFlight} in flight: ${ways.map((way) => `${way} ${perSecond(rate(way))}`).join(', ')}`);
  const ours = {
    value: perSecond(rate('bus'), 'requests'),
    p50: ms(mean('bus', (result) => result.p50Ms)),
    p99: ms(mean('bus', (result) => result.p99Ms)),
  };
  const against = (way: Way, limit: string): Figure => ({
    name: `Requests over NATS, ${inFlight} in flight`,
    ...ours,
    limit: `${perSecond(rate(way))} ${limit}`,
    ratio: rate('bus') / rate(way),
  });
  return [against('bare', '(plain messages)'), against('request', "(NATS client's request())")];
}
