/**
 * `troupe chaos run`: executes a seeded plan against a running cluster, with a write load and a watch, and prints a
 * report.
 */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Operator, type OperatorOptions } from '../actors/operator.js';
import { ClusterClient } from '../../../client/cluster-client.js';
import { Progress } from '../../../server/process/progress.js';
import { actionText, actionDurationMs } from './actions.js';
import * as checks from './checks.js';
import { ChaosError } from './chaos-error.js';
import { ClusterFaults, type Outcome } from './cluster-faults.js';
import { durationText } from '../../../server/process/durations.js';
import { ChaosLoad } from './load.js';
import { type Plan, type ScheduledFault, parsePlan, buildSchedule } from './plan.js';
import { type Check, type FaultRecord, hasFailed, reportLines, type RunReport } from './report.js';
import { SeededRandom } from '../../../server/process/seeded-random.js';
import { type Ownership, ShardChecker } from './shard-checker.js';
import { WatchChecker } from './watch-checker.js';

export interface RunOptions extends OperatorOptions {
  readonly plan: string;
  readonly seed?: number;
  readonly kubeconfig?: string;
  readonly output?: 'json';
}

const sampleMs = 400;
const sampleEveryMs = 200;
/** A process replies before it is killed or paused. The fault has taken effect after this delay. */
const effectMs = 250;
const watchLagMs = 10_000;

/** Sets the process's exit code to 1 if the run fails. */
export async function run(options: RunOptions): Promise<void> {
  const plan = parsePlan(contents(options.plan));
  const operator = await Operator.connect(options);
  const progress = new Progress();
  const interrupt = handleInterrupt(progress);
  try {
    const client = await clientFor(options, plan, progress);
    const seed = options.seed ?? plan.seed ?? Math.floor(Math.random() * 2 ** 31);
    const report = await new ChaosRun(plan, seed, operator, client, progress, interrupt).run();
    client?.close();
    process.stdout.write(
      options.output === 'json' ? `${JSON.stringify(report, null, 2)}\n` : `${reportLines(report).join('\n')}\n`,
    );
    if (hasFailed(report)) process.exitCode = 1;
  } finally {
    interrupt.stop();
    await operator.close();
  }
}

interface Interrupt {
  readonly signal: AbortSignal;
  stop(): void;
}

interface Recovering {
  readonly index: number;
  readonly fromMs: number;
}

class ChaosRun {
  readonly #random: SeededRandom;
  readonly #faults: ClusterFaults;
  readonly #shards = new ShardChecker();
  readonly #done: FaultRecord[] = [];
  readonly #faultedHosts = new Set<string>();
  readonly #load: ChaosLoad | undefined;
  readonly #watch: WatchChecker | undefined;
  readonly #namespace: string;
  #recovering: Recovering[] = [];
  #owned: Ownership = { shards: 0, withoutOwner: [] };
  /** Ownership when the recovery phase ended. Later samples may catch shards moving back to a restarted host. */
  #ownedAfterRecovery = this.#owned;
  #pausedUntilMs = 0;
  #startedMs = 0;
  #isFinished = false;

  constructor(
    private readonly plan: Plan,
    private readonly seed: number,
    private readonly operator: Operator,
    private readonly client: ClusterClient | undefined,
    private readonly progress: Progress,
    private readonly interrupt: Interrupt,
  ) {
    this.#random = new SeededRandom(seed);
    this.#faults = new ClusterFaults(operator, this.#random);
    this.#namespace = `chaos-${process.pid.toString(36)}-${seed.toString(36)}`;
    if (!client) return;
    this.#load = new ChaosLoad(client, this.#namespace, plan.writesPerSecond);
    this.#watch = new WatchChecker(client, this.#namespace);
  }

  async run(): Promise<RunReport> {
    const processes = await this.#faults.processes();
    const schedule = buildSchedule(this.plan, this.#random);
    const whole = durationText(Math.round(this.plan.forMs / 1_000) * 1_000);
    this.progress.print(
      `Chaos in cluster ${this.operator.cluster}, seed ${this.seed}: ${schedule.length} faults in ${whole}, ${processes.length} hosts and gateways accept faults. Press Ctrl-C to stop.`,
    );
    await this.#load?.prepare();
    await this.#watch?.start(); // Before the first write, so that the watch must see every write.
    this.#load?.start();
    this.#startedMs = performance.now();
    const sampling = this.#sampleUntilOver();
    await this.#followPlan(schedule);
    const lastedMs = this.#sinceStart();
    await this.#recover();
    this.#isFinished = true;
    await sampling;
    return this.#report(lastedMs);
  }

  async #followPlan(schedule: readonly ScheduledFault[]): Promise<void> {
    for (const planned of schedule) {
      await this.#waitUntil(planned.atMs);
      if (this.interrupt.signal.aborted) return;
      await this.#inject(planned);
    }
    await this.#waitUntil(this.plan.forMs);
  }

  async #inject({ action }: ScheduledFault): Promise<void> {
    const atMs = this.#sinceStart();
    const text = actionText(action);
    try {
      const outcome = await this.#faults.act(action);
      this.#recordOutcome(outcome);
      const isBus = action.kind === 'bus';
      if (action.kind === 'pause')
        this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.#sinceStart() + action.forMs);
      this.#done.push({
        atMs,
        action: text,
        struck: isBus ? `${outcome.lines.length} processes` : `${outcome.what} ${outcome.name}`,
      });
      const fromMs = performance.now() + (isBus ? actionDurationMs(action) : effectMs);
      this.#recovering.push({ index: this.#done.length - 1, fromMs });
      this.#log(isBus ? `${text}, in ${outcome.lines.length} processes` : `${text}: ${outcome.lines.join('; ')}`);
    } catch (error) {
      this.#done.push({ atMs, action: text, why: (error as Error).message });
      this.#log(`skipped: ${text}: ${(error as Error).message}`);
    }
  }

  #recordOutcome({ what, name }: Outcome): void {
    if (what === 'host') this.#faultedHosts.add(name);
  }

  async #sampleUntilOver(): Promise<void> {
    while (!this.#isFinished) {
      const beganMs = performance.now();
      const seen = await this.operator.hosts(sampleMs).catch(() => undefined);
      // If no host answers, the previous sample stays in effect and no fault counts as recovered.
      if (seen) this.#owned = this.#shards.observe(seen.reports);
      if (seen && this.#owned.withoutOwner.length === 0) this.#markRecovered(beganMs);
      await pause(sampleEveryMs);
    }
  }

  #markRecovered(sampledMs: number): void {
    const nowMs = performance.now();
    const [over, left] = [[] as Recovering[], [] as Recovering[]];
    for (const entry of this.#recovering)
      (entry.fromMs <= sampledMs && (this.#load?.wasAckedSince(entry.fromMs) ?? true) ? over : left).push(entry);
    this.#recovering = left;
    for (const { index, fromMs } of over) {
      const fault = this.#done[index]!;
      this.#done[index] = { ...fault, recoveryMs: nowMs - fromMs };
      this.#log(`recovered after ${((nowMs - fromMs) / 1_000).toFixed(1)} s from ${fault.action}`);
    }
  }

  /** Clears the bus faults, waits for pauses to expire, and gives the cluster up to `recoveryMs` to recover. */
  async #recover(): Promise<void> {
    this.progress.print('Stopping all faults.');
    await this.#faults
      .clear()
      .catch((error: Error) =>
        this.progress.print(`failed to stop some faults, which will expire on their own: ${error.message}`),
      );
    const nowMs = performance.now();
    this.#recovering = this.#recovering.map((entry) => ({ ...entry, fromMs: Math.min(entry.fromMs, nowMs) }));
    const asleepMs = this.#pausedUntilMs - this.#sinceStart();
    if (asleepMs > 0) {
      this.progress.print(`Waiting ${Math.ceil(asleepMs / 1_000)} s for paused processes to resume.`);
      await pause(asleepMs);
    }
    const endMs = performance.now() + this.plan.recoveryMs;
    while (performance.now() < endMs && (this.#recovering.length > 0 || this.#owned.withoutOwner.length > 0))
      await pause(sampleEveryMs);
    this.#ownedAfterRecovery = this.#owned;
    await this.#load?.stop();
    await this.#waitForWatch();
    await this.#watch?.stop();
  }

  async #waitForWatch(): Promise<void> {
    const [watch, load] = [this.#watch, this.#load];
    const endMs = performance.now() + watchLagMs;
    while (watch && load && watch.missing(load.acknowledged).length > 0 && performance.now() < endMs)
      await pause(sampleEveryMs);
  }

  async #report(lastedMs: number): Promise<RunReport> {
    const ofApi = await this.#apiChecks();
    await this.#load?.remove().catch(() => {}); // A failure only leaves a `chaos-…` namespace behind.
    return {
      cluster: this.operator.cluster,
      seed: this.seed,
      lastedMs,
      endedEarly: this.interrupt.signal.aborted,
      faults: this.#done,
      checks: [
        ...ofApi,
        checks.ownerCheck(this.#ownedAfterRecovery),
        checks.claimCheck(this.#shards),
        checks.leaseCheck(this.#shards, this.#faultedHosts, lastedMs),
      ],
      traffic: this.#load?.stats(),
    };
  }

  async #apiChecks(): Promise<Check[]> {
    const [client, load, watch] = [this.client, this.#load, this.#watch];
    if (!client || !load || !watch)
      return (['writes', 'answers', 'watch'] as const).map((name) => checks.notChecked(name, 'without --kubeconfig'));
    const where = `/api/v1/namespaces/${this.#namespace}/configmaps`;
    const writes = await checks
      .writeCheck(load, client, where)
      .catch((error: Error) => checks.notChecked('writes', error.message));
    return [writes, checks.answerCheck(load), checks.watchCheck(watch, load)];
  }

  async #waitUntil(atMs: number): Promise<void> {
    const leftMs = atMs - this.#sinceStart();
    if (leftMs > 0) await pause(leftMs, undefined, { signal: this.interrupt.signal }).catch(() => {});
  }

  #sinceStart(): number {
    return performance.now() - this.#startedMs;
  }

  #log(line: string): void {
    this.progress.print(`${(this.#sinceStart() / 1_000).toFixed(1).padStart(7)} s  ${line}`);
  }
}

/** The first SIGINT or SIGTERM stops the faults and still prints the report. A second one exits immediately. */
function handleInterrupt(progress: Progress): Interrupt {
  const controller = new AbortController();
  const onSignal = () => {
    if (controller.signal.aborted) process.exit(130);
    progress.print(
      '\nInterrupted: stopping the faults, then printing the report. (Interrupt again to exit immediately; the faults then expire on their own.)',
    );
    controller.abort();
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, onSignal);
  return {
    signal: controller.signal,
    stop: () => {
      for (const signal of ['SIGINT', 'SIGTERM'] as const) process.off(signal, onSignal);
    },
  };
}

/** Returns undefined if there is no kubeconfig or the plan has no load. The API invariants are not checked then. */
async function clientFor(
  { kubeconfig }: RunOptions,
  { writesPerSecond }: Plan,
  progress: Progress,
): Promise<ClusterClient | undefined> {
  if (writesPerSecond === 0) return undefined;
  if (kubeconfig || process.env['KUBECONFIG']) return ClusterClient.connect(kubeconfig ? { kubeconfig } : {});
  progress.print('Without --kubeconfig, no load is generated and only shard ownership is checked.');
  return undefined;
}

function contents(file: string): Uint8Array {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new ChaosError(`failed to read --plan ${file}: ${(error as Error).message}`);
  }
}
