/** Keeps a killed instance of the agent from acting, and tracks the calls that it had already made. */
import type { Clock } from '../../runtime/process/clock.js';
import { SparseSet } from '../../schemas/meta/sparse.js';
import { RuntimeError } from '../containers/container-runtime.js';

interface Call {
  /** Set if only the later calls for this pod must wait for it. */
  readonly podUid: string | undefined;
  /** Never rejects. */
  readonly finished: Promise<void>;
  isFinished: boolean;
}

export class InstanceFence {
  readonly #calls = new SparseSet<Call>();
  /** The calls that earlier instances had not finished when this one started. */
  readonly #inherited: readonly Call[];
  #isClosed = false;

  constructor(previous?: InstanceFence) {
    const earlier = previous ? [...previous.#inherited, ...previous.#calls] : [];
    this.#inherited = earlier.filter(({ isFinished }) => !isFinished);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Rejects with RuntimeError `unavailable` once the fence is closed. */
  pass<T>(work: () => Promise<T>): Promise<T> {
    return this.#isClosed ? Promise.reject(new RuntimeError('unavailable', 'the node agent was killed')) : work();
  }

  /** Like `pass`, for a call whose outcome the next instance must see. `drained` waits for it. */
  track<T>(work: () => Promise<T>): Promise<T> {
    return this.#record(this.pass(work), undefined);
  }

  /** Like `pass`, for a call that may take hours, and must not overlap with an earlier instance's for the same pod. */
  trackForPod<T>(podUid: string, work: () => Promise<T>): Promise<T> {
    const earlier = this.#inherited.find((call) => call.podUid === podUid && !call.isFinished);
    if (earlier) return earlier.finished.then(() => this.trackForPod(podUid, work));
    return this.#record(this.pass(work), podUid);
  }

  /** Resolves when the calls of `track` have finished. Never rejects. */
  async drained(): Promise<void> {
    await Promise.all([...this.#calls].flatMap(({ podUid, finished }) => (podUid === undefined ? finished : [])));
  }

  /** Returns a clock whose timers do nothing once the fence is closed. */
  guardClock(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      after: (ms, fn) => clock.after(ms, () => this.#isClosed || fn()),
    };
  }

  #record<T>(result: Promise<T>, podUid: string | undefined): Promise<T> {
    const finish = (): void => {
      call.isFinished = true;
      this.#calls.delete(call);
    };
    const call: Call = { podUid, finished: result.then(finish, finish), isFinished: false };
    this.#calls.add(call);
    return result;
  }
}
