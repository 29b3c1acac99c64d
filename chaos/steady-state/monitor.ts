/** Samples the steady-state checks before, during and after the faults. Each check runs at its own pace. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import { durationText } from '../../server/process/durations.js';

/** Resolves with the reason if the check fails. A rejection is a failure too. */
export type Sampler = (isBeforeFaults: boolean) => Promise<string | undefined>;

export interface Probe {
  readonly name: string;
  readonly tolerateMs: number;
  readonly timeoutMs: number;
  readonly intervalMs: number;
  readonly sample: Sampler;
  /** Whether a sample that began at this time is left out if it rejects or times out. */
  readonly isExcused?: ((beganMs: number) => boolean) | undefined;
}

type Verdict = 'held' | 'broken' | 'not checked';

export interface SteadyStateResult {
  readonly name: string;
  readonly before: Verdict;
  /** `held` if no failure lasted longer than `tolerateMs`. */
  readonly during: Verdict;
  readonly after: Verdict;
  /** The samples since the faults began. */
  readonly samples: number;
  readonly failedSamples: number;
  readonly longestFailureMs: number;
  readonly tolerateMs: number;
  readonly lastFailure?: string;
}

export interface MonitorListener {
  onChange(line: string): void;
  /** Called once for each check that fails for longer than it tolerates. */
  onViolation(reason: string): void;
}

/** `beganMs` is on the monotonic clock. The monitor goes on updating `result`. */
type SampleListener = (probe: Probe, beganMs: number, failure: string | undefined, result: SteadyStateResult) => void;

interface Tracked {
  readonly probe: Probe;
  readonly result: { -readonly [Field in keyof SteadyStateResult]: SteadyStateResult[Field] };
  /** When the latest finished sample began. */
  sampledMs: number;
  failingSinceMs: number | undefined;
}

const pollMs = 50;
const reasonLengthMax = 300;

export class SteadyStateMonitor {
  readonly #tracked: readonly Tracked[];
  #loops: Promise<void>[] = [];
  #isArmed = false;
  #isStopped = false;

  constructor(
    probes: readonly Probe[],
    private readonly clock: Clock,
    private readonly listener: MonitorListener,
    private readonly onSample?: SampleListener,
  ) {
    const unchecked = { before: 'not checked', during: 'not checked', after: 'not checked' } as const;
    this.#tracked = probes.map((probe) => ({
      probe,
      result: {
        name: probe.name,
        ...unchecked,
        samples: 0,
        failedSamples: 0,
        longestFailureMs: 0,
        tolerateMs: probe.tolerateMs,
      },
      sampledMs: Number.NEGATIVE_INFINITY,
      failingSinceMs: undefined,
    }));
  }

  /** Starts sampling, and waits until all checks pass. From then on, failures count. Returns a failure otherwise. */
  async begin(timeoutMs: number, signal: AbortSignal): Promise<string | undefined> {
    const fromMs = this.clock.monotonic();
    this.#loops = this.#tracked.map((tracked) => this.#sampleUntilStopped(tracked));
    const failure = await this.#waitUntilSteady('before', fromMs, timeoutMs, signal);
    this.#isArmed = failure === undefined;
    if (this.#isArmed) for (const { result } of this.#tracked) result.during = 'held';
    return failure;
  }

  /** Waits until all checks pass in new samples. Returns a failure if they do not. */
  finish(timeoutMs: number): Promise<string | undefined> {
    return this.#waitUntilSteady('after', this.clock.monotonic(), timeoutMs);
  }

  /** Resolves when the samples in progress have finished, so that a slow failure is not missed. */
  async stop(): Promise<SteadyStateResult[]> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
    return this.#tracked.map(({ result }) => result);
  }

  /**
   * Whether every check passed its latest sample, and that began at or after `ms` on the monotonic clock. A check that
   * is sampled less often than `intervalMsMax` may have passed earlier.
   */
  isSteadySince(ms: number, intervalMsMax = Number.POSITIVE_INFINITY): boolean {
    return this.#tracked.every(
      ({ probe, sampledMs, failingSinceMs }) =>
        failingSinceMs === undefined && (sampledMs >= ms || probe.intervalMs > intervalMsMax),
    );
  }

  async #waitUntilSteady(phase: 'before' | 'after', fromMs: number, timeoutMs: number, signal?: AbortSignal) {
    const isOver = () =>
      this.clock.monotonic() >= fromMs + timeoutMs && this.#tracked.every(({ sampledMs }) => sampledMs >= fromMs);
    while (!this.isSteadySince(fromMs) && !isOver() && !signal?.aborted) await sleep(this.clock, pollMs);
    for (const { result, sampledMs, failingSinceMs } of this.#tracked)
      if (sampledMs >= fromMs) result[phase] = failingSinceMs === undefined ? 'held' : 'broken';
    if (signal?.aborted) return 'interrupted';
    const broken = this.#tracked.find(({ result }) => result[phase] === 'broken')?.result;
    return broken && `"${broken.name}": ${broken.lastFailure}`;
  }

  async #sampleUntilStopped(tracked: Tracked): Promise<void> {
    while (!this.#isStopped) {
      const beganMs = this.clock.monotonic();
      const { failure, isAnswer } = await this.#sample(tracked.probe);
      if (isAnswer || !tracked.probe.isExcused?.(beganMs)) this.#record(tracked, beganMs, failure);
      const nextMs = beganMs + tracked.probe.intervalMs;
      while (!this.#isStopped && this.clock.monotonic() < nextMs) await sleep(this.clock, pollMs);
    }
  }

  #sample({ sample, timeoutMs }: Probe): Promise<{ failure: string | undefined; isAnswer: boolean }> {
    return new Promise((resolve) => {
      const end = (failure: string | undefined, isAnswer = false) =>
        resolve({ failure: failure?.slice(0, reasonLengthMax), isAnswer });
      const timer = this.clock.after(timeoutMs, () => end(`no response within ${durationText(timeoutMs)}`));
      void sample(!this.#isArmed)
        .then((failure) => end(failure, true))
        .catch((error: NodeJS.ErrnoException) => end(error.message || error.code || 'the request failed'))
        .finally(() => timer.cancel());
    });
  }

  #record(tracked: Tracked, beganMs: number, failure: string | undefined): void {
    const { probe, result, failingSinceMs: wasFailingSinceMs } = tracked;
    this.onSample?.(probe, beganMs, failure, result);
    tracked.sampledMs = beganMs;
    tracked.failingSinceMs = failure === undefined ? undefined : (wasFailingSinceMs ?? beganMs);
    if ((failure === undefined) !== (wasFailingSinceMs === undefined))
      this.listener.onChange(failure === undefined ? `"${probe.name}" holds` : `"${probe.name}" fails: ${failure}`);
    if (failure !== undefined) result.lastFailure = failure;
    else if (result.failedSamples === 0) delete result.lastFailure;
    if (!this.#isArmed) return;
    result.samples++;
    if (tracked.failingSinceMs === undefined) return;
    const failingMs = this.clock.monotonic() - tracked.failingSinceMs;
    result.failedSamples++;
    result.longestFailureMs = Math.max(result.longestFailureMs, Math.round(failingMs));
    if (failingMs < probe.tolerateMs || result.during === 'broken') return;
    result.during = 'broken';
    const period = probe.tolerateMs > 0 ? ` for more than ${durationText(probe.tolerateMs)}` : '';
    this.listener.onViolation(`"${probe.name}" failed${period}: ${failure}`);
  }
}
