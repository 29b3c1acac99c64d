/**
 * The simulated world, which runs one step at a time in virtual time. Between two steps, all promises that can settle
 * do so. The seed determines which process runs next and every other random choice, so it reproduces a run exactly.
 */
import type { Timer } from '../../runtime/process/clock.js';
import { SimProcess } from './sim-process.js';
import { SeededRandom } from './seeded-random.js';
import { TimerHeap } from './timer-heap.js';
import { Trace } from './trace.js';

/** An invariant was violated. */
class BrokenInvariantError extends Error {
  override readonly name = 'BrokenInvariantError';

  constructor(
    readonly invariant: string,
    detail: string,
  ) {
    super(detail);
  }
}

interface WorldTimer {
  readonly atMs: number;
  readonly order: number;
  readonly life: SimProcess;
  fn: (() => void) | undefined;
}

const EPOCH_MS = Date.UTC(2026, 2, 1);
/** When the first full minute starts and CronJobs are due: early, during the fault phase. */
const MINUTE_MIN_MS = 4_000;
const MINUTE_MAX_MS = 20_000;
const STEPS_MAX = 3_000_000;
/** Node.js settles all promises after each callback from a queue, so one turn of the event loop can run many steps. */
const STEPS_PER_LOOP = 64;

export class World {
  readonly trace = new Trace(() => `${this.#steps} ${this.#elapsedMs.toFixed(3)}`);
  failure: Error | undefined;
  /** Called before each step of a live process, to inject faults. */
  beforeStep: ((life: SimProcess) => void) | undefined;
  /** Runs events that belong to no process, such as message delivery and operator actions. */
  readonly nature: SimProcess;
  readonly #timers = new TimerHeap<WorldTimer>();
  readonly #ready: SimProcess[] = [];
  readonly #chance: SeededRandom;
  #epochMs: number;
  #elapsedMs = 0;
  #order = 0;
  #steps = 0;
  #pause: Promise<void> | undefined;

  constructor(readonly seed: number) {
    this.#chance = this.random('order of steps');
    this.nature = this.life('nature');
    this.#epochMs = EPOCH_MS - this.random('first minute').between(MINUTE_MIN_MS, MINUTE_MAX_MS);
  }

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  get nowMs(): number {
    return this.#epochMs + this.#elapsedMs;
  }

  get steps(): number {
    return this.#steps;
  }

  /** Sets the wall clock forward. Timers and monotonic clocks are unaffected. */
  advanceWallClock(ms: number): void {
    this.#epochMs += ms;
  }

  /** Sets all clocks forward. The timers that this makes due run late, so a periodic task runs only once. */
  jump(ms: number): void {
    this.#elapsedMs += ms;
  }

  /** Runs no step until `work` settles, so that real I/O takes no virtual time. `work` must not wait for a step. */
  pauseFor<T>(work: Promise<T>): Promise<T> {
    const pause: Promise<void> = Promise.allSettled([this.#pause, work]).then(() => {
      if (this.#pause === pause) this.#pause = undefined;
    });
    this.#pause = pause;
    return work;
  }

  random(label: string): SeededRandom {
    return new SeededRandom(this.seed, label);
  }

  life(name: string): SimProcess {
    return new SimProcess(name, this);
  }

  fail(error: Error): void {
    if (this.failure) return;
    this.failure = error;
    this.trace.add(`FAILED ${error.message}`);
  }

  broken(invariant: string, detail: string): void {
    this.fail(new BrokenInvariantError(invariant, detail));
  }

  /**
   * A positive delay always gives a later time, even if the sum rounds to the current time. Otherwise code that waits
   * for a deadline would loop forever.
   */
  #after(ms: number): number {
    const atMs = this.#elapsedMs + Math.max(0, ms);
    return ms > 0 && atMs === this.#elapsedMs ? atMs * (1 + 2 * Number.EPSILON) : atMs;
  }

  schedule(life: SimProcess, ms: number, fn: () => void): Timer {
    const timer: WorldTimer = { atMs: this.#after(ms), order: this.#order++, life, fn };
    this.#timers.push(timer);
    return {
      cancel: () => {
        timer.fn = undefined;
      },
    };
  }

  hasTurns(life: SimProcess): void {
    if (life.isQueued) return;
    life.isQueued = true;
    this.#ready.push(life);
  }

  /** Runs steps until `isDone` returns true, a failure occurs, or nothing is left to do. */
  run(isDone: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      let isOver = false;
      const over = () => {
        isOver = true;
        resolve();
      };
      const step = () => {
        if (isOver || this.#pause) return;
        if (this.failure || isDone()) return over();
        if (this.#steps >= STEPS_MAX) this.broken('the simulation terminates', `${STEPS_MAX} steps were not enough`);
        if (!this.#step()) over();
      };
      const loop = (): void => {
        if (this.#pause) return void this.#pause.then(loop);
        for (let i = 0; i < STEPS_PER_LOOP && !isOver; i++) setImmediate(step);
        if (!isOver) setImmediate(loop);
      };
      loop();
    });
  }

  #step(): boolean {
    const life = this.#takeReady();
    if (life) {
      this.#perform(life, () => life.turns.shift());
      if (life.turns.length > 0) this.hasTurns(life);
      return true;
    }
    for (let timer = this.#timers.pop(); timer; timer = this.#timers.pop()) {
      if (!timer.fn || !timer.life.isAlive) continue;
      this.#elapsedMs = Math.max(this.#elapsedMs, timer.atMs);
      const due = timer;
      if (due.life.isFrozen) due.life.whenAwake(() => due.fn?.());
      else this.#perform(due.life, () => due.fn);
      return true;
    }
    return false;
  }

  /** Picks a random process that is ready to run. */
  #takeReady(): SimProcess | undefined {
    while (this.#ready.length > 0) {
      const at = this.#ready.length === 1 ? 0 : this.#chance.between(0, this.#ready.length - 1);
      const [life] = this.#ready.splice(at, 1);
      life!.isQueued = false;
      if (life!.isAlive && !life!.isFrozen && life!.turns.length > 0) return life;
    }
    return undefined;
  }

  #perform(life: SimProcess, next: () => (() => void) | undefined): void {
    this.#steps++;
    this.beforeStep?.(life);
    if (!life.isAlive) return;
    try {
      next()?.();
    } catch (error) {
      this.fail(error as Error); // An uncaught exception would have crashed the process.
    }
  }
}
