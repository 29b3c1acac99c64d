/** One run of a plan: it checks the steady state, injects the faults on schedule, stops them and awaits recovery. */
import { setTimeout as pause } from 'node:timers/promises';
import { ServerError } from '../client/cluster-client.js';
import { SystemClock } from '../runtime/process/clock.js';
import {
  type FaultResult,
  type FaultStatus,
  isServer,
  NO_SUPERVISOR_REFUSAL,
  ONLY_ACTORS_REFUSAL,
} from '../schemas/chaos/faults-api.js';
import { durationText } from '../server/process/durations.js';
import { SeededRandom } from '../server/process/seeded-random.js';
import { type Action, actionDurationMs, actionText, needsAllowChaos, needsSupervisor, targetsPods } from './actions.js';
import type { ApiOutage } from './api-outage.js';
import { ChaosError } from './chaos-error.js';
import { ClusterObserver } from './cluster-observer.js';
import type { DownNodes } from './down-nodes.js';
import { affectsNodes, NodeReturns } from './node-returns.js';
import { type FaultTargets, injectAction } from './inject-action.js';
import { OwnFaults } from './own-faults.js';
import { actionsOf, buildSchedule, describeShortenedStep, phaseEndMs, type Plan, type ScheduledFault } from './plan.js';
import type { RunTimeline } from './record/run-timeline.js';
import { type Check, type FaultRecord, judgeExperiment, type RunReport } from './report.js';
import { type Probe, SteadyStateMonitor } from './steady-state/monitor.js';

export interface RunDependencies extends FaultTargets {
  /** Over NATS, killing an actor needs `--allow-chaos` too. */
  readonly isOverNats: boolean;
  readonly outage: ApiOutage;
  readonly downNodes: DownNodes;
  /** Present for an experiment. */
  readonly probes: readonly Probe[] | undefined;
  /** Present for an experiment. */
  readonly timeline: RunTimeline | undefined;
  readonly print: (line: string) => void;
}

const pollMs = 50;
/** A process replies before it is killed or paused. The fault has taken effect after this delay. */
const effectMs = 250;
/** Waiting for the next sample of a slower check would only inflate recovery times. */
const recoveryResolutionMs = 500;

export class ChaosRun {
  readonly #random: SeededRandom;
  readonly #observer: ClusterObserver | undefined;
  readonly #monitor: SteadyStateMonitor | undefined;
  readonly #done: FaultRecord[] = [];
  readonly #injectionFailures: Check[] = [];
  /** Aborted, with the reason, when the run fails. */
  readonly #failure = new AbortController();
  readonly #stop: AbortSignal;
  /** By index in `#done`: since when the cluster must be healthy for the fault to count as recovered. */
  readonly #recovering = new Map<number, number>();
  /** Undefined if the plan's faults work in any cluster. */
  #status: FaultStatus | undefined;
  readonly #ownFaults: OwnFaults;
  /** The nodes and sites that must return before these faults count as recovered, by the faults' indexes. */
  readonly #awaitedNodes = new Map<number, string>();
  readonly #nodeReturns: NodeReturns;
  /** The indexes of the faults in pods and nodes. */
  readonly #inApplication = new Set<number>();
  #pausedUntilMs = 0;
  /** The end of the fault phase, which late steps postpone. */
  #endMs: number;
  /** Undefined before the fault phase. */
  #startedMs: number | undefined;

  constructor(
    private readonly plan: Plan,
    private readonly seed: number,
    private readonly deps: RunDependencies,
    private readonly interrupt: AbortSignal,
  ) {
    const { admin, client, probes } = deps;
    const { writesPerSecond } = plan;
    this.#endMs = plan.forMs;
    this.#random = new SeededRandom(seed);
    this.#nodeReturns = new NodeReturns(admin, () => performance.now());
    this.#ownFaults = new OwnFaults(admin, new SystemClock(), (fault) =>
      this.#failFault('the faults lasted', `"${actionText(fault)}" ended early, as after \`troupe chaos calm\``),
    );
    this.#stop = AbortSignal.any([interrupt, this.#failure.signal]);
    const namespace = `chaos-${process.pid.toString(36)}-${seed.toString(36)}`;
    const load = client && writesPerSecond > 0 ? { client, namespace, writesPerSecond } : undefined;
    // An experiment that only targets pods needs no permission outside its namespace.
    if (!probes || load || !actionsOf(plan).every(targetsPods)) this.#observer = new ClusterObserver(admin, load);
    const listener = { onChange: (line: string) => this.#log(line), onViolation: (why: string) => this.#fail(why) };
    if (probes) this.#monitor = new SteadyStateMonitor(probes, new SystemClock(), listener, deps.timeline?.addSample);
  }

  /** Throws a one-line Error if the cluster does not accept the plan's faults. Nothing was injected then. */
  run(): Promise<RunReport> {
    // This timer also keeps the process alive, which those of the monitor do not.
    const marking = setInterval(() => this.#markRecovered(), pollMs);
    return this.#runPhases().finally(() => clearInterval(marking));
  }

  async #runPhases(): Promise<RunReport> {
    const { plan, seed, deps } = this;
    await this.#checkCluster();
    const schedule = buildSchedule(plan, this.#random);
    const whole = durationText(Math.round(plan.forMs / 1_000) * 1_000);
    const faults = `${schedule.length} ${schedule.length === 1 ? 'fault' : 'faults'} in ${whole}`;
    deps.print(`Chaos in cluster ${deps.admin.cluster}, seed ${seed}: ${faults}. Press Ctrl-C to stop.`);
    const shortened = describeShortenedStep(plan);
    if (shortened !== undefined) deps.print(`Warning: ${shortened}.`);
    await this.#observer?.start();
    if (this.#monitor) deps.print('Checking the steady state.');
    const notSteady = await this.#monitor?.begin(plan.recoveryMs, this.interrupt);
    if (notSteady !== undefined) return this.#report(0, notSteady);
    if (this.#monitor) deps.print('The steady state holds. Injecting the faults.');
    this.#startedMs = performance.now();
    deps.timeline?.beginFaults(schedule, this.#done);
    await this.#followPlan(schedule);
    deps.timeline?.endFaults();
    const lastedMs = this.#sinceStart();
    await this.#recover();
    return this.#report(lastedMs);
  }

  async #checkCluster(): Promise<void> {
    const actions = actionsOf(this.plan);
    if (!this.deps.isOverNats && !actions.some(needsAllowChaos)) return;
    const supervised = actions.find(needsSupervisor);
    this.#status = await this.deps.admin.status().catch((error: Error) => {
      if (supervised && error.message.endsWith(ONLY_ACTORS_REFUSAL)) return undefined;
      throw error;
    });
    if (supervised && !this.#status?.supervisor)
      throw new ChaosError(`${actionText(supervised)}: ${NO_SUPERVISOR_REFUSAL}`);
  }

  async #followPlan(schedule: readonly ScheduledFault[]): Promise<void> {
    for (const planned of schedule) {
      await this.#waitUntil(planned.atMs);
      await this.deps.outage.ended();
      if (this.#stop.aborted) return;
      await this.#inject(planned);
      this.#endMs = Math.max(this.#endMs, phaseEndMs(this.plan, planned, this.#sinceStart()));
    }
    await this.#waitUntil(this.#endMs);
  }

  async #inject({ action, isStep }: ScheduledFault): Promise<void> {
    const [atMs, text, isBus] = [this.#sinceStart(), actionText(action), action.kind === 'bus'];
    try {
      const { target, name, messages } = await this.#send(action);
      this.#expectEffects(action, target, name);
      if (action.kind === 'pause')
        this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.#sinceStart() + action.forMs);
      this.#done.push({ atMs, action: text, struck: isBus ? `${messages.length} processes` : `${target} ${name}` });
      this.#recovering.set(
        this.#done.length - 1,
        performance.now() + (action.kind === 'kill' || action.kind === 'pause' ? effectMs : actionDurationMs(action)),
      );
      this.#log(isBus ? `${text}, in ${messages.length} processes` : `${text}: ${messages.join('; ')}`);
    } catch (error) {
      const why = (error as Error).message;
      this.#done.push({ atMs, action: text, why });
      if (action.kind === 'pod') return this.#failPodFault(`failed to inject "${text}": ${why}`);
      this.#log(`skipped: ${text}: ${why}`);
      // Otherwise the run would pass without having tested anything.
      const isDenied = error instanceof ServerError && [401, 403].includes(error.status.code ?? 0);
      if (isDenied) this.#injectionFailures.push({ name: 'the faults were permitted', verdict: 'broken', detail: why });
      if (isDenied || (this.#monitor && isStep)) this.#fail(`failed to inject "${text}": ${why}`);
    }
  }

  #send(action: Action): Promise<FaultResult> {
    const send = (): Promise<FaultResult> =>
      injectAction(action, this.deps, this.#random, (why) =>
        this.#failPodFault(`"${actionText(action)}" may not have lasted as planned: ${why}`),
      );
    return action.kind === 'bus' || action.kind === 'outage' ? this.#ownFaults.inject(action, send) : send();
  }

  /** Tells the checks what the fault itself causes. */
  #expectEffects(action: Action, target: string, name: string): void {
    if (target === 'host') this.#observer?.faultedHosts.add(name);
    if (action.kind === 'outage') this.deps.downNodes.add(action, name);
    const parts = this.#status?.supervisor?.parts;
    const isSupervised = parts?.some((part) => part.name === name || part.site === name);
    if (isSupervised && affectsNodes(action, target)) this.#awaitedNodes.set(this.#done.length, name);
    if (targetsPods(action) || action.kind === 'outage') this.#inApplication.add(this.#done.length);
    if (action.kind !== 'kill' || !parts) return;
    const open = [...this.#inApplication].find((index) => this.#recovering.has(index));
    if (this.deps.outage.expectAfterKill(target, open !== undefined) && open !== undefined && this.#monitor)
      this.#log(`"${this.#done[open]!.action}" is not over, so checks that the API does not answer count as failed`);
    if (isServer(target))
      for (const part of parts) if (part.kind === 'host') this.#observer?.faultedHosts.add(part.name);
  }

  #failPodFault(detail: string): void {
    this.#failFault('the pods had their faults', detail);
  }

  #failFault(name: string, detail: string): void {
    this.#injectionFailures.push({ name, verdict: 'broken', detail });
    this.#fail(detail);
  }

  #markRecovered(): void {
    for (const [index, fromMs] of this.#recovering) {
      if (performance.now() < fromMs || this.#observer?.isHealthySince(fromMs) === false) continue;
      if (this.#monitor?.isSteadySince(fromMs, recoveryResolutionMs) === false) continue;
      const node = this.#awaitedNodes.get(index);
      if (node !== undefined && !this.#nodeReturns.isBackSince(node, fromMs)) continue;
      const [fault, recoveryMs] = [this.#done[index]!, performance.now() - fromMs];
      this.#recovering.delete(index);
      this.#done[index] = { ...fault, recoveryMs };
      this.#log(`recovered after ${(recoveryMs / 1_000).toFixed(1)} s from ${fault.action}`);
    }
  }

  /** Ends the timed faults, waits for pauses to expire, and gives the cluster up to `recoveryMs` to recover. */
  async #recover(): Promise<void> {
    const { podFaults, outage, print } = this.deps;
    await outage.ended();
    if (this.#ownFaults.leftMs > 0 || podFaults?.isActive) print("Stopping the run's faults.");
    // The cluster's own faults end first, because they may keep requests from reaching a pod's node.
    await this.#endClusterFaults();
    await podFaults?.endAll();
    await this.#awaitClusterFaults();
    const asleepMs = this.#pausedUntilMs - this.#sinceStart();
    if (asleepMs > 0) {
      print(`Waiting ${Math.ceil(asleepMs / 1_000)} s for paused processes to resume.`);
      await pause(asleepMs);
    }
    if (this.#monitor) print('Checking the steady state again.');
    const endMs = performance.now() + this.plan.recoveryMs;
    while (performance.now() < endMs && (this.#recovering.size > 0 || this.#observer?.hasAllOwners === false))
      await pause(pollMs);
    const notSteady = await this.#monitor?.finish(endMs - performance.now());
    if (notSteady !== undefined) this.#fail(`the steady state did not return: ${notSteady}`);
    this.#markRecovered();
  }

  async #endClusterFaults(): Promise<void> {
    if (this.#ownFaults.leftMs === 0) return;
    await this.deps.outage
      .retry(() => this.#ownFaults.end())
      .catch((error: Error) =>
        this.deps.print(`failed to stop some faults, which will expire on their own: ${error.message}`),
      );
  }

  /** Recovery counts from the actual end of each timed fault. */
  async #awaitClusterFaults(): Promise<void> {
    const { leftMs } = this.#ownFaults;
    if (leftMs > 0) {
      this.deps.print(`Waiting ${Math.ceil(leftMs / 1_000)} s for the run's faults to expire.`);
      while (this.#ownFaults.leftMs > 0) await pause(pollMs);
    }
    this.deps.downNodes.reconnectAll();
    for (const [index, fromMs] of this.#recovering)
      if (fromMs > performance.now() + effectMs) this.#recovering.set(index, performance.now());
  }

  async #report(lastedMs: number, notSteadyBefore?: string): Promise<RunReport> {
    const endedEarly = this.interrupt.aborted || (this.#failure.signal.aborted && lastedMs < this.#endMs);
    const steadyState = await this.#monitor?.stop();
    const whyNoLoad = this.plan.writesPerSecond > 0 ? 'without --kubeconfig' : 'the plan has no load';
    const observed = await this.#observer?.finish(lastedMs, steadyState ? undefined : whyNoLoad);
    const { cluster } = this.deps.admin;
    const checks = [...(observed?.checks ?? []), ...this.#injectionFailures];
    const report = { cluster, seed: this.seed, lastedMs, endedEarly, faults: this.#done, ...observed, checks };
    if (!steadyState) return report;
    const facts = { notSteadyBefore, failure: this.#failure.signal.reason, isInterrupted: this.interrupt.aborted };
    return { ...report, experiment: { name: this.plan.name, ...judgeExperiment(report, facts), steadyState } };
  }

  #fail(reason: string): void {
    if (this.#failure.signal.aborted) return;
    this.#log(`stopping the run: ${reason}`);
    this.#failure.abort(reason);
    this.deps.timeline?.fail(reason);
  }

  async #waitUntil(atMs: number): Promise<void> {
    const leftMs = atMs - this.#sinceStart();
    if (leftMs > 0) await pause(leftMs, undefined, { signal: this.#stop }).catch(() => {});
  }

  #sinceStart(): number {
    return performance.now() - (this.#startedMs ?? 0);
  }

  #log(line: string): void {
    const time = this.#startedMs === undefined ? '' : `${(this.#sinceStart() / 1_000).toFixed(1)} s`;
    this.deps.print(`${time.padStart(9)}  ${line}`);
  }
}
