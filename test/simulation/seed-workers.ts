/** Runs many seeds in several processes. Each process gets its next batch of seeds when it has finished the last. */
import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { SimulationKind } from './simulation-kinds.js';
import type { WorkerAnswer, WorkerOrder } from './seed-worker.js';

export interface SeedRange {
  readonly kind: SimulationKind;
  readonly first: number;
  readonly count: number;
}

export interface SeedResult {
  readonly lives: number;
  readonly failures: number;
}

const seedsAtOnce = 20;
const sayEveryMs = 30_000;

/**
 * Runs all seeds of the range. With `stops`, no batch starts after a failure. `say` receives each failure immediately,
 * and a progress line periodically.
 */
export async function runSeeds(
  { kind, first, count }: SeedRange,
  jobs: number,
  stops: boolean,
  say: (text: string) => void,
): Promise<SeedResult> {
  const [startedMs, end] = [performance.now(), first + count];
  let [next, lives, failures] = [first, 0, 0];
  const tell = () => {
    const seconds = (performance.now() - startedMs) / 1000;
    say(`${lives} of ${count} seeds, ${failures} failed, ${Math.round(seconds)} s, ${(lives / seconds).toFixed(1)}/s`);
  };
  const timer = setInterval(tell, sayEveryMs);
  const take = (): WorkerOrder | undefined => {
    if (next >= end || (stops && failures > 0)) return undefined;
    const order = { kind, first: next, count: Math.min(seedsAtOnce, end - next), stops };
    next += order.count;
    return order;
  };
  const hear = (answer: WorkerAnswer) => {
    lives += answer.lives;
    failures += answer.failures.length;
    for (const text of answer.failures) say(text);
  };
  try {
    await Promise.all(Array.from({ length: jobs }, () => work(take, hear)));
  } finally {
    clearInterval(timer);
  }
  tell();
  return { lives, failures };
}

/** Runs batches in one worker process until none is left. Rejects if the process dies. */
function work(take: () => WorkerOrder | undefined, hear: (answer: WorkerAnswer) => void): Promise<void> {
  const worker = fork(fileURLToPath(new URL('seed-worker.js', import.meta.url)));
  return new Promise((resolve, reject) => {
    const order = () => {
      const work = take();
      if (work) worker.send(work);
      else worker.disconnect();
    };
    worker.on('message', (answer) => {
      hear(answer as WorkerAnswer);
      order();
    });
    worker.on('exit', (code, signal) => (code === 0 ? resolve() : reject(diedError(worker, code ?? signal))));
    order();
  });
}

const diedError = ({ pid }: ChildProcess, how: string | number | null) =>
  new Error(`simulation process ${pid} exited with ${how}`);
