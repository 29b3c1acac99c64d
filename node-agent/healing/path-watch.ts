/**
 * Watches the path that pod traffic takes to one neighbor. The neighbor's kernel answers the probes, so a busy or
 * restarting agent does not matter. Probes are counted instead of seconds, so that a stall of this process breaks no
 * path.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import { BackOff } from '../../schemas/back-off.js';
import type { TcpProbes, TcpTarget } from './site-network.js';

const INTERVAL_MS = 400;
/** An unanswered probe is repeated after this time or two round trips, and then in quick succession. */
const PATIENCE_MS = 200;
const REPEAT_MS = 80;
/** With 10 % packet loss each way, this many probes in a row are lost once in 80 million times. */
const UNANSWERED_MAX = 11;
/** Applications notice probes, so pods are asked only after this many. */
const ASK_PODS_AFTER = 4;
const PODS_ASKED = 3;
/** For a path that has been silent for a minute, or on which only pods answer. */
const SLOW_INTERVAL_MS = 2_000;
const SLOW_AFTER_UNANSWERED = 150;
const UNREACHED_INTERVAL_MAX_MS = 60_000;
/** A path must answer for this long before it counts again. The time doubles while the path keeps breaking. */
const PROBATION_FIRST_MS = 2_000;
const PROBATION_MAX_MS = 32_000;
/** A firewall that has dropped the forwarded probes may have been opened since. */
const ALL_TARGETS_EVERY = 150;
const FORGIVE_AFTER_MS = 300_000;

/** Nothing follows from the silence of an `unreached` path, which has never answered. */
type PathState = 'unreached' | 'open' | 'broken' | 'on-probation';

export interface PathTarget extends TcpTarget {
  /** The neighbor answers only after it has forwarded the probe like a packet for a pod. These targets come first. */
  readonly isForwarded?: boolean;
}

export interface PathWatchDependencies {
  readonly clock: Clock;
  readonly probes: Pick<TcpProbes, 'reaches'>;
  /** They have different ports, because a firewall may close one. */
  targets(): readonly PathTarget[];
  /** Whether the other targets stop counting once a forwarded one has answered. */
  needsForwarding?(): boolean;
  pods(): readonly TcpTarget[];
  onChange(): void;
}

export class PathWatch {
  state: PathState = 'unreached';
  #changedMs = 0;
  #unanswered = 0;
  /** The target that answered last. */
  #favorite = 0;
  #roundTripMs = 0;
  #hasForwarded = false;
  #rounds = 0;
  readonly #probations = new BackOff(PROBATION_FIRST_MS, PROBATION_MAX_MS);
  #probationMs = 0;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly deps: PathWatchDependencies) {
    this.#probeAfter(0);
  }

  /** Ends the backoff of an unreached path. */
  retry(): void {
    if (this.state === 'unreached') this.#probeAfter(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #probeAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.deps.clock.after(delayMs, () => this.#probe());
  }

  #probe(): void {
    const unanswered = this.#unanswered++;
    const isAnswering = this.state === 'open' || this.state === 'on-probation';
    if (isAnswering && unanswered >= UNANSWERED_MAX) this.#break();
    this.#probeAfter(this.#delayMs(unanswered));
    const isForAll = this.#rounds++ % ALL_TARGETS_EVERY === 0;
    for (const [index, target] of this.#findTargets().entries())
      if (unanswered > 0 || isForAll || index === this.#favorite) void this.#probeMachine(target, index);
    if (unanswered % UNANSWERED_MAX === ASK_PODS_AFTER)
      for (const pod of this.deps.pods().slice(0, PODS_ASKED)) void this.#probePod(pod);
  }

  #findTargets(): readonly PathTarget[] {
    const all = this.deps.targets();
    const forwarded = all.filter(({ isForwarded }) => isForwarded);
    return this.#hasForwarded && forwarded.length > 0 && this.deps.needsForwarding?.() ? forwarded : all;
  }

  #delayMs(unanswered: number): number {
    if (this.state === 'unreached') return Math.min(INTERVAL_MS * (unanswered + 1), UNREACHED_INTERVAL_MAX_MS);
    if (this.state === 'broken') return unanswered < SLOW_AFTER_UNANSWERED ? INTERVAL_MS : SLOW_INTERVAL_MS;
    return unanswered === 0 ? Math.max(PATIENCE_MS, 2 * this.#roundTripMs) : REPEAT_MS;
  }

  async #probeMachine(target: PathTarget, index: number): Promise<void> {
    const { clock, probes } = this.deps;
    const sentMs = clock.monotonic();
    if (!(await probes.reaches(target))) return;
    this.#hasForwarded ||= target.isForwarded === true;
    // The answers to repeated probes come late, after the kernel's retransmissions.
    if (this.#unanswered === 0) return;
    this.#favorite = index;
    this.#roundTripMs = Math.min(clock.monotonic() - sentMs, INTERVAL_MS);
    this.#recordAnswer(INTERVAL_MS);
  }

  async #probePod(pod: TcpTarget): Promise<void> {
    if ((await this.deps.probes.reaches(pod)) && this.#unanswered > 0) this.#recordAnswer(SLOW_INTERVAL_MS);
  }

  #recordAnswer(nextMs: number): void {
    if (this.#isStopped) return;
    this.#unanswered = 0;
    this.#probeAfter(nextMs);
    const hasServed = this.state === 'on-probation' && this.unchangedMs >= this.#probationMs;
    if (this.state === 'broken') this.#set('on-probation');
    else if (this.state === 'unreached' || hasServed) this.#set('open');
  }

  #break(): void {
    if (this.state === 'open' && this.unchangedMs >= FORGIVE_AFTER_MS) this.#probations.reset();
    this.#probationMs = this.#probations.next();
    this.#set('broken');
  }

  /** How long it has been in its state. */
  get unchangedMs(): number {
    return this.deps.clock.monotonic() - this.#changedMs;
  }

  #set(state: PathState): void {
    this.state = state;
    this.#changedMs = this.deps.clock.monotonic();
    this.deps.onChange();
  }
}
