/** Runs one probe of one container periodically, applies its thresholds and reports when the result changes. */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { Probe, ProbeResult } from './run-probe.js';

export type ProbeType = 'Startup' | 'Liveness' | 'Readiness';

export interface ProbeWorkerOptions {
  readonly type: ProbeType;
  readonly probe: Probe;
  readonly clock: Clock;
  readonly random: Random;
  /** On the monotonic clock. */
  readonly containerStartedMs: number;
  readonly initial: boolean;
  /** Resolves with undefined if the attempt does not count. */
  run(): Promise<ProbeResult | undefined>;
  /** Called with the event message for each failed attempt. */
  onFailure(message: string): void;
  /** Called with the event message for a successful attempt that has a warning. */
  onWarning(message: string): void;
  /** Called when the threshold is reached and the result has changed. */
  onResult(success: boolean): void;
}

/** The maximum initial delay that spreads out the probes of pods that start together. */
const JITTER_MS_MAX = 250;

export class ProbeWorker {
  readonly #options: ProbeWorkerOptions;
  #timer: Timer | undefined;
  #stopped = false;
  #running = false;
  #success: boolean;
  #last: boolean | undefined;
  /** Whether a threshold has been reached at least once. */
  hasDecided = false;
  #count = 0;
  #hasSucceeded = false;

  constructor(options: ProbeWorkerOptions) {
    this.#options = options;
    this.#success = options.initial;
    const { clock, random, probe, containerStartedMs } = options;
    const delayed = containerStartedMs + (probe.initialDelaySeconds ?? 0) * 1_000 - clock.monotonic();
    this.#schedule(Math.max(0, delayed) + random.next() * Math.min(JITTER_MS_MAX, this.#periodMs));
  }

  get type(): ProbeType {
    return this.#options.type;
  }

  get success(): boolean {
    return this.#success;
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  get #periodMs(): number {
    const { periodSeconds, startIntervalSeconds = Infinity } = this.#options.probe;
    return Math.min(periodSeconds || 10, this.#hasSucceeded ? Infinity : startIntervalSeconds) * 1_000;
  }

  #schedule(ms: number): void {
    this.#timer = this.#options.clock.after(ms, () => void this.#runProbe());
  }

  async #runProbe(): Promise<void> {
    if (this.#stopped || this.#running) return;
    this.#running = true;
    const startedMs = this.#options.clock.monotonic();
    const result = await this.#options.run();
    this.#running = false;
    if (this.#stopped) return;
    if (result) this.#handleResult(result);
    if (this.#stopped) return;
    const usedMs = this.#options.clock.monotonic() - startedMs;
    this.#schedule(Math.max(0, this.#periodMs - usedMs));
  }

  #handleResult(result: ProbeResult): void {
    const { type, probe } = this.#options;
    if (result.kind === 'failure') this.#options.onFailure(`${type} probe failed: ${result.message}`);
    if (result.kind === 'errored') {
      this.#options.onFailure(`${type} probe errored and resulted in unknown state: ${result.message}`);
      return; // An error says nothing about the container: the runtime may be unavailable.
    }
    const success = result.kind === 'success';
    this.#hasSucceeded ||= success;
    if (result.kind === 'success' && result.warning !== undefined)
      this.#options.onWarning(`${type} probe warning: ${result.warning}`);
    this.#count = this.#last === success ? this.#count + 1 : 1;
    this.#last = success;
    const threshold = (success ? probe.successThreshold : probe.failureThreshold) || (success ? 1 : 3);
    if (this.#count < threshold) return;
    this.hasDecided = true;
    // A startup probe begins as failed, so its failure is reported even though the result is unchanged.
    if (this.#success === success && (success || type !== 'Startup')) return;
    this.#success = success;
    this.#options.onResult(success);
  }
}
