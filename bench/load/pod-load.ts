/**
 * Creates identical pods over one HTTP/2 connection, at a fixed concurrency or rate, and reports when each was sent.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { H2Connection } from './h2-connection.js';

export interface PodRun {
  readonly target: Target;
  readonly namespace: string;
  readonly prefix: string;
  readonly count: number;
  /** JSON of a pod; its name is `NAME`. */
  readonly template: string;
  readonly pace: { readonly inFlight: number } | { readonly perSecond: number };
}

export interface PodResult {
  /** Send time of each pod by index, in ms since the epoch. */
  readonly sentAtMs: Float64Array;
  readonly failed: number;
}

const TRIES_MAX = 50;
const PAUSE_MS = 100;
/** Error responses are short. */
const PIECES_KEPT = 2;
const STATUS = Buffer.from('{"kind":"Status"');

answerParent(async ({ target, namespace, prefix, count, template, pace }: PodRun): Promise<PodResult> => {
  const connection = await H2Connection.open(target);
  const sentAtMs = new Float64Array(count);
  let failed = 0;
  let next = 0;
  const send = (done: () => void) => {
    const i = next++;
    sentAtMs[i] = performance.timeOrigin + performance.now();
    create(i, 1, done);
  };
  // Retries rejected requests, as real clients do. Some are rejected while shards move between hosts.
  const create = (i: number, tries: number, done: () => void) => {
    const pieces: Buffer[] = [];
    connection.post(`/api/v1/namespaces/${namespace}/pods`, Buffer.from(template.replace('NAME', `${prefix}-${i}`)), {
      data: (bytes) => pieces.length < PIECES_KEPT && void pieces.push(Buffer.from(bytes)),
      end() {
        const answer = Buffer.concat(pieces);
        const isRefused = answer.subarray(0, STATUS.length).equals(STATUS) && !answer.includes('"AlreadyExists"');
        if (!isRefused) return done();
        if (tries < TRIES_MAX) return void setTimeout(() => create(i, tries + 1, done), PAUSE_MS);
        failed++;
        done();
      },
    });
  };
  await ('inFlight' in pace ? full(pace.inFlight) : paced(pace.perSecond));
  connection.close();
  return { sentAtMs, failed };

  async function full(inFlight: number): Promise<void> {
    const worker = async () => {
      while (next < count) await new Promise<void>(send);
    };
    await Promise.all(Array.from({ length: inFlight }, worker));
  }

  async function paced(perSecond: number): Promise<void> {
    const answers: Promise<void>[] = [];
    const startedAt = performance.now();
    while (next < count) {
      const due = Math.min(count, ((performance.now() - startedAt) / 1_000) * perSecond);
      while (next < due) answers.push(new Promise<void>(send));
      await pause(1);
    }
    await Promise.all(answers);
  }
});
