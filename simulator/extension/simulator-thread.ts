/**
 * Supervises the thread that simulates, and terminates it if the user's code never returns or exhausts memory. This
 * file imports none of the simulator.
 */
import { Worker } from 'node:worker_threads';
import type { Finding } from './findings/finding.js';
import type { StoryLine } from './findings/story.js';
import type { SeedResult } from './test-seed.js';
import type { SeedRequest, WorkerData, WorkerMessage } from './worker-messages.js';

export interface ThreadLimits {
  /** The CPU time of one step. Unlike a deadline, this does not depend on how busy the machine is. */
  readonly stepCpuMsMax: number;
  /** How much the process may grow during one seed. */
  readonly growthMbMax: number;
}

const LIMITS: ThreadLimits = { stepCpuMsMax: 10_000, growthMbMax: 1_024 };
/** A thread cannot unload the copies of the user's files, so it is replaced once it uses this much. */
const REPLACE_MB = 512;
/** Above the other limits, because V8 cannot always stop only the thread when its heap is full. */
const HEAP_MB_MAX = 4_096;
/** For code that waits without using the CPU. It is counted in checks, so time spent suspended does not count. */
const STEP_MS_MAX = 120_000;
const CHECK_MS = 100;

/** Runs one seed at a time. Call `close` at the end. */
export class SimulatorThread {
  readonly #heartbeat = new Int32Array(new SharedArrayBuffer(4));
  #worker: Worker | undefined;
  #watch: SeedWatch | undefined;

  /** `bundle` is that of simulator-worker.ts. */
  constructor(
    private readonly bundle: URL,
    private readonly limits: Partial<ThreadLimits> = {},
  ) {}

  /** Throws if the test cannot run. */
  async testSeed(request: SeedRequest, onShrink?: (best: SeedResult) => void): Promise<SeedResult> {
    const watch = new SeedWatch(request.seed, { ...LIMITS, ...this.limits }, onShrink);
    this.#watch = watch;
    (this.#worker ??= this.#start()).postMessage(request);
    const timer = setInterval(() => watch.check(Atomics.load(this.#heartbeat, 0)), CHECK_MS);
    try {
      return await watch.outcome.promise;
    } finally {
      clearInterval(timer);
      if (!watch.isThreadReusable) await this.close();
    }
  }

  async close(): Promise<void> {
    const worker = this.#worker;
    [this.#worker, this.#watch] = [undefined, undefined];
    await worker?.terminate();
  }

  #start(): Worker {
    const worker = new Worker(this.bundle, {
      workerData: { heartbeat: this.#heartbeat } satisfies WorkerData,
      stdout: true,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
    });
    worker.stdout.resume();
    worker.on('message', (message: WorkerMessage) => this.#watch?.receive(message));
    worker.on('error', (error: Error) => this.#watch?.crashed(error.message));
    worker.on('exit', () => this.#watch?.exited());
    return worker;
  }
}

function usage(): { readonly cpuMs: number; readonly mb: number } {
  const { user, system } = process.cpuUsage();
  return { cpuMs: (user + system) / 1_000, mb: process.memoryUsage.rss() / 2 ** 20 };
}

/** Follows the thread through one seed. */
class SeedWatch {
  readonly outcome = Promise.withResolvers<SeedResult>();
  isThreadReusable = false;
  #startMb: number | undefined;
  #step = { beat: 0, cpuMs: 0, checks: 0 };
  #story: StoryLine[] = [];
  /** The user's function that was called last. */
  #activity: string | undefined;
  #best: SeedResult | undefined;

  constructor(
    private readonly seed: number,
    private readonly limits: ThreadLimits,
    private readonly onShrink: ((best: SeedResult) => void) | undefined,
  ) {}

  receive(message: WorkerMessage): void {
    if (message.type === 'run') this.#story = [];
    else if (message.type === 'activity') this.#activity = message.text;
    else if (message.type === 'line') this.#story.push(message.line);
    else if (message.type === 'crashed') this.crashed(message.cause);
    else if (message.type === 'shrinking') {
      this.#best = message.best;
      this.onShrink?.(message.best);
    } else if (message.type === 'result') {
      this.isThreadReusable = message.usedMb < REPLACE_MB;
      this.outcome.resolve(message.result);
    } else {
      const text = message.isSetup ? message.message : `the simulator failed at seed ${this.seed}: ${message.message}`;
      this.outcome.reject(Object.assign(new Error(text), { stack: message.stack }));
    }
  }

  crashed(cause: string): void {
    if (this.#activity === undefined) this.outcome.reject(new Error(`the simulator failed to start: ${cause}`));
    else this.#abort('crash', `The process crashed in or after ${this.#activity}: ${cause}`);
  }

  exited(): void {
    this.#abort('hang', `The code in ${this.#activity} awaits something that never happens.`);
  }

  check(beat: number): void {
    if (this.#activity === undefined) return;
    const [{ stepCpuMsMax, growthMbMax }, { cpuMs, mb }] = [this.limits, usage()];
    if (this.#startMb === undefined || beat !== this.#step.beat) this.#step = { beat, cpuMs, checks: 0 };
    this.#startMb ??= mb;
    if (mb - this.#startMb > growthMbMax)
      this.#abort('crash', `Memory grew by more than ${growthMbMax} MiB, in or after ${this.#activity}.`);
    else if (cpuMs - this.#step.cpuMs > stepCpuMsMax)
      this.#abort('hang', `An endless loop in or after ${this.#activity} used ${stepCpuMsMax / 1_000} s of CPU time.`);
    else if (++this.#step.checks * CHECK_MS > STEP_MS_MAX)
      this.#abort('hang', `The code in ${this.#activity} blocked for ${STEP_MS_MAX / 60_000} minutes.`);
  }

  /** If a shorter plan stops the thread, the failure that was being shrunk is still the result. */
  #abort(type: Finding['type'], message: string): void {
    const unknown = { digest: '', faults: 0, steps: 0, rejection: undefined };
    this.outcome.resolve(this.#best ?? { ...unknown, seed: this.seed, finding: { type, message }, story: this.#story });
  }
}
