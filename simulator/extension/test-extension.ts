/**
 * Tests an extension over a range of seeds. The simulation runs in another thread, which is ended if the user's code
 * never returns. This file imports none of the simulator.
 */
import { Worker } from 'node:worker_threads';
import type { Finding } from './findings/finding.js';
import type { StoryLine } from './findings/story.js';
import type { SeedResult } from './test-seed.js';
import type { WorkerMessage, WorkerOrder } from './worker-messages.js';

/** A thread cannot unload the copies of the user's file, so it is replaced after this many seeds. */
const SEEDS_PER_THREAD = 500;
const HEAP_MB_MAX = 2_048;
const SHRINK_RUNS_MAX = 60;
/** One step may use this much CPU time. Unlike a deadline, this does not depend on how busy the machine is. */
const STEP_CPU_MS_MAX = 10_000;
/** For code that waits without using the CPU. */
const STEP_MS_MAX = 300_000;
const WATCH_MS = 250;

export interface TestOptions {
  readonly file: string;
  readonly first: number;
  readonly count: number;
  /** The bundle of simulator-worker.ts. */
  readonly worker: URL;
  readonly shrinkRunsMax?: number;
  readonly stepCpuMsMax?: number;
  /** Called for each seed that has passed. */
  readonly onPass?: (result: SeedResult) => void;
  /** Called with the shortest failure so far, before each attempt to shorten it. */
  readonly onShrink?: (best: SeedResult) => void;
}

/** Resolves with the first seed that fails, if any. Throws if the test cannot run. */
export async function testExtension(options: TestOptions): Promise<SeedResult | undefined> {
  const end = options.first + options.count;
  for (let first = options.first; first < end; first += SEEDS_PER_THREAD) {
    const failure = await new Supervisor({ ...options, first, count: Math.min(SEEDS_PER_THREAD, end - first) }).run();
    if (failure) return failure;
  }
  return undefined;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

class Supervisor {
  readonly #heartbeat = new Int32Array(new SharedArrayBuffer(4));
  readonly #outcome = Promise.withResolvers<SeedResult | undefined>();
  #progress = { beat: 0, cpuMs: cpuMs(), atMs: performance.now() };
  #seed: number;
  #story: StoryLine[] = [];
  #activity: string | undefined;
  #best: SeedResult | undefined;

  constructor(private readonly options: TestOptions) {
    this.#seed = options.first;
  }

  async run(): Promise<SeedResult | undefined> {
    const { file, first, count, worker: url, shrinkRunsMax = SHRINK_RUNS_MAX } = this.options;
    const workerData: WorkerOrder = { file, first, count, shrinkRunsMax, heartbeat: this.#heartbeat };
    const worker = new Worker(url, {
      workerData,
      stdout: true,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    });
    worker.stdout.resume();
    worker.on('message', (message: WorkerMessage) => this.#receive(message));
    worker.on('error', (error: Error) => {
      if (this.#activity === undefined) this.#outcome.reject(error);
      else this.#abort('crash', `The process crashed in or after ${this.#activity}: ${error.message}`);
    });
    worker.on('exit', () => this.#abort('hang', `The code in ${this.#activity} awaits something that never happens.`));
    const watchdog = setInterval(() => this.#checkProgress(), WATCH_MS);
    try {
      return await this.#outcome.promise;
    } finally {
      clearInterval(watchdog);
      await worker.terminate();
    }
  }

  #receive(message: WorkerMessage): void {
    const { onPass, onShrink } = this.options;
    if (message.type === 'run') [this.#seed, this.#story] = [message.seed, []];
    else if (message.type === 'activity') this.#activity = message.text;
    else if (message.type === 'line') this.#story.push(message.line);
    else if (message.type === 'shrinking') {
      this.#best = message.best;
      onShrink?.(message.best);
    } else if (message.type === 'result' && !message.result.finding) onPass?.(message.result);
    else if (message.type === 'failed') {
      const text = message.isSetup ? message.message : `the simulator failed at seed ${this.#seed}: ${message.message}`;
      this.#outcome.reject(Object.assign(new Error(text), { stack: message.stack }));
    } else this.#outcome.resolve(message.type === 'result' ? message.result : undefined);
  }

  #checkProgress(): void {
    const { stepCpuMsMax = STEP_CPU_MS_MAX } = this.options;
    const now = { beat: Atomics.load(this.#heartbeat, 0), cpuMs: cpuMs(), atMs: performance.now() };
    if (now.beat !== this.#progress.beat || this.#activity === undefined) this.#progress = now;
    else if (now.cpuMs - this.#progress.cpuMs > stepCpuMsMax)
      this.#abort('hang', `An endless loop in or after ${this.#activity} used ${stepCpuMsMax / 1_000} s of CPU time.`);
    else if (now.atMs - this.#progress.atMs > STEP_MS_MAX)
      this.#abort('hang', `The code in ${this.#activity} blocked for ${STEP_MS_MAX / 60_000} minutes.`);
  }

  /** If a shorter plan ends the thread, the failure that was being shrunk is still the result. */
  #abort(type: Finding['type'], message: string): void {
    const unknown = { digest: '', faults: 0, steps: 0, rejection: undefined };
    this.#outcome.resolve(
      this.#best ?? { ...unknown, seed: this.#seed, finding: { type, message }, story: this.#story },
    );
  }
}
