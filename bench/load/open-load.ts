/**
 * Offers creates at a constant rate, whatever the responses are, and counts the outcomes per second. Like client-go, it
 * opens another connection when all streams of the existing ones are in use.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { bodyMaker, pathOf } from './bodies.js';
import { H2Connection } from './h2-connection.js';

export interface OpenRun {
  readonly target: Target;
  /** The rate of each second. */
  readonly rates: readonly number[];
}

/** The outcomes of the creates that were due in one second. */
export interface OpenSecond {
  created: number;
  /** Got 429. */
  shed: number;
  /** Got another error, or no response. */
  failed: number;
  /** Not sent, because all streams of all connections were in use. */
  unsent: number;
  /** Measured over the successful creates. */
  readonly latenciesMs: number[];
}

/** Below the gateway's limit per connection. */
const STREAMS_MAX = 3_000;
const CONNECTIONS_MAX = 8;
const LAST_RESPONSE_MS = 60_000;
const CREATED = Buffer.from('"kind":"ConfigMap"');
let runs = 0;

/** A gateway's own 429 is plain text, and a host's is a Status. */
const isShed = (body: Buffer | undefined): boolean =>
  body !== undefined && (body.includes('Too many requests') || body.includes('"code":429'));

answerParent(async ({ target, rates }: OpenRun): Promise<readonly OpenSecond[]> => {
  const lanes = await Promise.all(
    Array.from({ length: CONNECTIONS_MAX }, async () => ({ connection: await H2Connection.open(target), streams: 0 })),
  );
  const nextBody = bodyMaker('configmap', `${process.pid.toString(36)}-${runs++}`);
  const create = (second: OpenSecond) => {
    const lane = lanes.find(({ streams }) => streams < STREAMS_MAX);
    if (!lane) return void second.unsent++;
    const sentMs = performance.now();
    let body: Buffer | undefined;
    lane.streams++;
    second.failed++;
    lane.connection.post(`${pathOf.configmap}?fieldValidation=Strict`, nextBody(), {
      data: (bytes) => (body ??= bytes),
      end() {
        lane.streams--;
        if (body?.includes(CREATED)) second.created = second.latenciesMs.push(performance.now() - sentMs);
        else if (isShed(body)) second.shed++;
        else return;
        second.failed--;
      },
    });
  };
  const startedMs = performance.now();
  const seconds: OpenSecond[] = [];
  for (const [at, rate] of rates.entries()) {
    const second: OpenSecond = { created: 0, shed: 0, failed: 0, unsent: 0, latenciesMs: [] };
    seconds.push(second);
    for (let sent = 0; sent < rate; await pause(5)) {
      const due = Math.min(1, (performance.now() - startedMs) / 1_000 - at) * rate;
      for (; sent < due; sent++) create(second);
    }
  }
  const endMs = performance.now() + LAST_RESPONSE_MS;
  while (lanes.some(({ streams }) => streams > 0) && performance.now() < endMs) await pause(50);
  for (const { connection } of lanes) connection.close();
  return seconds;
});
