/**
 * Judges whether one neighbor's pods can serve. It has three witnesses: the path to them, the reports of their agent,
 * and, while there are none, the pods themselves.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { NeighborReport, PodReport } from '../../schemas/sites/neighbors.js';
import { type PathTarget, PathWatch } from './path-watch.js';
import { PodProbes, type PodsState, type ServingPod } from './pod-probes.js';
import { EXCHANGE_MS, type NeighborAnswer, type TcpProbes, type TcpTarget } from './site-network.js';

export const ASK_INTERVAL_MS = 2_000;
/** Times are sums over attempts, so that a stall of this process loses no neighbor. */
const LOST_AFTER_MS = 6_000;
/** If the machine answers and its pods cannot be asked, it gets as long as the control plane gives it. */
const UNPROVEN_LOST_AFTER_MS = 20_000;
/** A node that has never answered may be beyond the site's metered link. */
const UNREACHED_INTERVAL_MAX_MS = 600_000;
/** Longer than a restart of the agent. */
const MUTE_AFTER_MS = 60_000;
/** A starting agent has no runtime for a moment. */
const NO_RUNTIME_AFTER_MS = 6_000;
/** Applications notice probes, so those of a mute neighbor are probed less often. */
const MUTE_PROBE_INTERVAL_MS = 5_000;

/** An `unreached` neighbor has never sent a report. A firewall may be the cause, so nothing follows from that. */
export type NeighborState = 'unreached' | 'alive' | 'lost';

export interface NeighborDependencies {
  readonly clock: Clock;
  /** Undefined on simulated nodes, whose pods have no network. */
  readonly probes: TcpProbes | undefined;
  ask(): Promise<NeighborAnswer>;
  /** Where the neighbor's kernel answers on the pod network. */
  targets(): readonly PathTarget[];
  needsForwarding?(): boolean;
  servingPods(): readonly ServingPod[];
  onChange(): void;
}

export class Neighbor {
  readonly pods: PodProbes;
  /** Whether it has sent a report since this agent started. */
  wasSeen = false;
  /** For at least this long, it has reported that it reaches the control plane. */
  attachedMs = Number.POSITIVE_INFINITY;
  /** For at least this long, its agent has sent no report. */
  unreportedMs = 0;
  /** For at least this long, its pods have shown no sign of life. */
  silentMs = 0;
  readonly #path: PathWatch | undefined;
  #report: NeighborReport | undefined;
  #noRuntimeMs = 0;
  #ignoredMs = 0;
  #probedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    public state: NeighborState,
    private readonly deps: NeighborDependencies,
  ) {
    const { probes } = deps;
    this.pods = new PodProbes(probes, () => this.#servingPods());
    this.#path = probes && new PathWatch({ ...deps, probes, pods: () => firstPortsOf(deps.servingPods()) });
    this.#askAfter(0);
  }

  /** The last report, corrected by the probes since. Undefined before the first, and while the neighbor is gone. */
  get report(): NeighborReport | undefined {
    const gone = this.pods.withAnswer('refuses');
    if (!this.#report || (gone.length === 0 && !this.hasNoRuntime)) return this.#report;
    const isDown = ({ state, addresses }: PodReport): boolean =>
      (this.hasNoRuntime && state === 'unready') || addresses.some((address) => gone.includes(address));
    const pods = this.#report.pods.map((pod): PodReport => (isDown(pod) ? { ...pod, state: 'down' } : pod));
    return { ...this.#report, pods };
  }

  /** Its agent has said so for a while. Nothing restarts a container that has stopped there. */
  get hasNoRuntime(): boolean {
    return this.#noRuntimeMs >= NO_RUNTIME_AFTER_MS;
  }

  /** Its pods must get no traffic. */
  get isLost(): boolean {
    return this.state === 'lost' || this.#path?.state === 'broken' || this.#path?.state === 'on-probation';
  }

  /** Its death would be noticed. */
  get isWatched(): boolean {
    return this.state !== 'unreached' || (this.#path !== undefined && this.#path.state !== 'unreached');
  }

  /** Its machine answers, but its agent is down, has other keys or is behind a firewall. */
  get isMute(): boolean {
    return this.state === 'alive' && this.unreportedMs >= MUTE_AFTER_MS;
  }

  /** Its machine runs, but its agent no longer knows this node or is down. Unlike `isMute`, its pods may be gone. */
  get ignoresRequests(): boolean {
    return this.state !== 'unreached' && this.#ignoredMs >= MUTE_AFTER_MS;
  }

  /** Called when the neighbor has asked this node, which ends a backoff. */
  noticeRequest(): void {
    this.#path?.retry();
    if (this.state === 'unreached' && this.#timer) this.#askAfter(0);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#path?.stop();
  }

  /** Offline, a report knows of ready pods that the EndpointSlices do not. */
  #servingPods(): ServingPod[] {
    const reported = this.#report?.pods.flatMap(({ state, addresses }) => (state === 'ready' ? addresses : [])) ?? [];
    return this.deps.servingPods().map((pod) => (reported.includes(pod.address) ? { ...pod, isReady: true } : pod));
  }

  #askAfter(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.deps.clock.after(delayMs, () => void this.#ask());
  }

  async #ask(): Promise<void> {
    const { clock } = this.deps;
    this.#timer = undefined;
    const startedMs = clock.monotonic();
    const probing = this.#probePods();
    const answer = await this.deps.ask();
    if (typeof answer !== 'object') await probing;
    if (this.#isStopped) return;
    this.#record(answer);
    const backoffMs = this.state === 'unreached' ? Math.min(this.unreportedMs, UNREACHED_INTERVAL_MAX_MS) : 0;
    this.#askAfter(Math.max(0, startedMs + Math.max(ASK_INTERVAL_MS, backoffMs) - clock.monotonic()));
    this.deps.onChange();
  }

  async #probePods(): Promise<void> {
    const nowMs = this.deps.clock.monotonic();
    if (this.unreportedMs === 0 || this.state === 'unreached') return;
    if (this.#path?.state === 'broken') return this.pods.reset();
    if (this.unreportedMs >= MUTE_AFTER_MS && nowMs - this.#probedMs < MUTE_PROBE_INTERVAL_MS) return;
    this.#probedMs = nowMs;
    await this.pods.probe();
  }

  #record(answer: NeighborAnswer): void {
    const spentMs = answer === 'hung' ? EXCHANGE_MS : ASK_INTERVAL_MS;
    if (typeof answer === 'object') this.#recordReport(answer);
    else this.unreportedMs += spentMs;
    this.#noRuntimeMs = answer === 'no-runtime' ? this.#noRuntimeMs + spentMs : 0;
    const pods = this.pods.judge(answer === 'hung');
    const showsLife = this.#showsLife(answer, pods);
    this.silentMs = showsLife ? 0 : this.silentMs + spentMs;
    const isIgnored = (answer === 'silent' && showsLife) || answer === 'machine';
    this.#ignoredMs = isIgnored ? this.#ignoredMs + spentMs : 0;
    if (this.state === 'unreached') return;
    const isUnproven = pods === 'unknown' && (answer === 'hung' || answer === 'no-runtime');
    if (showsLife) this.state = 'alive';
    else if (this.silentMs >= (isUnproven ? UNPROVEN_LOST_AFTER_MS : LOST_AFTER_MS)) this.state = 'lost';
    if (this.state === 'lost' && this.unreportedMs > 0) this.#report = undefined;
  }

  #recordReport(report: NeighborReport): void {
    const wasAway = report.isDetached || this.state === 'lost' || this.isMute;
    this.attachedMs = wasAway ? 0 : this.attachedMs + ASK_INTERVAL_MS;
    this.wasSeen = true;
    this.unreportedMs = 0;
    this.#report = report;
    this.pods.reset();
    if (this.state === 'unreached') this.state = 'alive';
  }

  #showsLife(answer: NeighborAnswer, pods: PodsState): boolean {
    if (this.#path?.state === 'broken') return false;
    if (typeof answer === 'object') return true;
    if (pods !== 'unknown') return pods === 'answer';
    if (answer === 'hung' || answer === 'no-runtime') return false;
    // Containers outlast a restart of their agent. A lost machine that answers again has probably rebooted without them.
    return this.state !== 'lost' && (answer === 'machine' || this.#path?.state === 'open');
  }
}

const firstPortsOf = (pods: readonly ServingPod[]): TcpTarget[] =>
  pods.map(({ address, tcpPorts }) => ({ address, port: tcpPorts[0]! }));
