/**
 * Decides when a node tests its data path: after the start, on request, and repeatedly while the test fails. After a
 * test has passed, nothing runs and no timer is set.
 */
import {
  type DataPathCheck,
  type DataPathCondition,
  type DataPathReport,
  failuresOf,
  type Obstacle,
  PLUGIN_NOT_TESTED,
  toDataPathCondition,
} from '../../../networking/services/data-path.js';
import { type Clock, sleep, type Timer } from '../../../runtime/process/clock.js';
import { apiServiceOf } from '../../../schemas/addresses/service-ranges.js';
import { BackOff } from '../../../schemas/back-off.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { DriverTrial } from './driver-trial.js';
import type { TestedNetwork } from './tested-network.js';

/** The pod CIDR and the Services arrive just after a node has registered. */
const READY_WAIT_MS = 15_000;
const READY_POLL_MS = 100;
const RETRY_FIRST_MS = 10_000;
/** The longest that a problem outlasts its cause. */
const RETRY_MAX_MS = 60_000;

export interface DataPathMonitorDependencies {
  readonly clock: Clock;
  /** Returns undefined while the node has no pod CIDR. */
  network(): TestedNetwork | undefined;
  /** Rejects with one line if the test cannot run. */
  probe(network: TestedNetwork): Promise<readonly DataPathCheck[]>;
  /** Replaces the test on a node with an external network plug-in. */
  readonly findObstacles?: (() => readonly Obstacle[]) | undefined;
  /** Called once the node has settled on nftables instead of IPVS. */
  onFallback(): void;
  /** Called after each test. `isNews` is true for the first result and for one that differs from the last. */
  onReport(report: DataPathReport, isNews: boolean): void;
}

export class DataPathMonitor {
  /** Undefined until the first test has finished. */
  condition: DataPathCondition | undefined;
  readonly #trial = new DriverTrial();
  readonly #backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
  #last: Promise<unknown> = Promise.resolve();
  #queued: Promise<DataPathReport> | undefined;
  #retryTimer: Timer | undefined;
  #summary: string | undefined;
  #notice: string | undefined;
  #isStopped = false;

  constructor(private readonly deps: DataPathMonitorDependencies) {}

  /** Returns the result of a test that starts after this call. Callers that wait for the same test share it. */
  test(): Promise<DataPathReport> {
    if (this.#queued) return this.#queued;
    this.#queued = this.#last.then(() => {
      this.#queued = undefined;
      return this.#run();
    });
    this.#last = this.#queued.catch(() => {});
    return this.#queued;
  }

  /** Resolves once a running test has cleaned up. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#retryTimer?.cancel();
    await this.#last;
  }

  async #run(): Promise<DataPathReport> {
    const { clock, findObstacles } = this.deps;
    if (findObstacles) {
      const found = findObstacles();
      const obstacles = found.length > 0 ? found : undefined;
      return this.#publish({ time: formatTime(clock.now()), checks: [], skipped: PLUGIN_NOT_TESTED, obstacles });
    }
    this.#retryTimer?.cancel();
    for (let ms = 0; ms < READY_WAIT_MS && !this.#isStopped && this.#whyNotReady(); ms += READY_POLL_MS)
      await sleep(clock, READY_POLL_MS);
    const notReady = this.#isStopped ? 'the node is stopping' : this.#whyNotReady();
    const result = notReady === undefined ? await this.#probe() : { checks: [], skipped: notReady };
    const report = { time: formatTime(clock.now()), ...result, notice: this.#notice };
    if (this.#isStopped) return report;
    if (notReady !== undefined || failuresOf(report.checks).length > 0)
      this.#retryTimer = clock.after(this.#backOff.next(), () => void this.test());
    else this.#backOff.reset();
    return this.#publish(report);
  }

  #publish(report: DataPathReport): DataPathReport {
    const outcomes = report.checks.map(({ outcome, cause }) => [outcome, cause]);
    const summary = JSON.stringify([report.skipped, report.obstacles, outcomes]);
    const isNews = summary !== this.#summary;
    this.#summary = summary;
    if (isNews) this.condition = toDataPathCondition(report);
    this.deps.onReport(report, isNews);
    return report;
  }

  async #probe(): Promise<Pick<DataPathReport, 'checks' | 'skipped'>> {
    const network = this.deps.network()!;
    try {
      const { checks, notice } = await this.#trial.run(network, () => this.deps.probe(network));
      this.#notice ??= notice;
      if (notice !== undefined) this.deps.onFallback();
      // A machine that joins again starts with its former pod CIDR, whose routes vanish when it gets the new one.
      const pods = this.deps.network()?.pods ?? network.pods;
      return pods === network.pods ? { checks } : await this.#probe();
    } catch (error) {
      return { checks: [], skipped: (error as Error).message.split('\n')[0] };
    }
  }

  #whyNotReady(): string | undefined {
    const network = this.deps.network();
    if (!network) return 'the node has no pod CIDR yet';
    const { host: address, port } = apiServiceOf(network.services);
    const hasApi = network.rules.frontendAt({ address, protocol: 'TCP', port })?.ends.length;
    return network.problem() ?? (hasApi ? undefined : 'the Service default/kubernetes has no endpoint yet');
  }
}
