/**
 * Finds the rules whose requests mostly fail. It keeps a few numbers for each rule that has failed recently, and
 * nothing, not even a timer, while all requests succeed.
 */
import { assessRequests, type RequestEvidence } from '../../../health/request-health.js';
import type { FailingRoute } from '../../../networking/proxy/failing-routes.js';
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { backendsTextOf, type Failure, failureOf, indexRules, type ServedRule } from './request-failures.js';
import type { SeenRequest } from './request-line.js';

/** The result changes at most once per period, which bounds the node's status updates. */
const PERIOD_MS = 10_000;
/** Periods without requests do not count, so a route with few requests is judged over a longer time. */
const PERIODS_MAX = 6;
/** The reported failure is replaced only after it has not recurred for this long, so that a mix causes no updates. */
const FAILURE_KEPT_MS = 60_000;

interface Period {
  requests: number;
  failed: number;
}

interface Streak {
  /** The current period is the last. */
  readonly periods: Period[];
  /** By the wall clock. The other times are monotonic. */
  readonly sinceMs: number;
  readonly firstFailureMs: number;
  lastFailureMs: number;
  hasSucceededSince: boolean;
  hasChangedSince: boolean;
  failure: Failure;
  failureSeenMs: number;
}

const NO_TABLE: RoutingTable = { listeners: [], pools: {}, certificates: {} };

export class RouteMonitor {
  readonly #streaks = new Map<string, Streak>();
  #table = NO_TABLE;
  #rules: ReadonlyMap<string, ServedRule> | undefined;
  #failing: ReadonlyMap<string, FailingRoute> = new Map();
  #timer: Timer | undefined;

  /** `ports` has the replacements for ports 80 and 443. `onPeriod` is called when `failing` may have changed. */
  constructor(
    private readonly clock: Clock,
    private readonly ports: Readonly<Record<number, number>> | undefined,
    private readonly onPeriod: () => void,
  ) {}

  /** By rule id. */
  get failing(): ReadonlyMap<string, FailingRoute> {
    return this.#failing;
  }

  setTable(table: RoutingTable): void {
    const before = new Map(this.#streaks.keys().map((id) => [id, this.#backendsOf(id)]));
    if (table.listeners !== this.#table.listeners) this.#rules = undefined;
    this.#table = table;
    for (const [id, streak] of this.#streaks) {
      if (!this.#ruleOf(id)) this.#streaks.delete(id);
      else if (this.#backendsOf(id) !== before.get(id)) streak.hasChangedSince = true;
    }
  }

  record(request: SeenRequest): void {
    if (Number(request.status) >= 500) return this.#recordError(request);
    const streak = this.#streaks.get(request.rule);
    // The proxy's own redirects and refusals say nothing about the backend.
    if (!streak || !request.server) return;
    streak.periods.at(-1)!.requests++;
    streak.hasSucceededSince = true;
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #recordError(request: SeenRequest): void {
    const served = this.#ruleOf(request.rule);
    const failure = served && failureOf(request, served.rule, this.#table.pools);
    if (!failure) return;
    const nowMs = this.clock.monotonic();
    const streak = this.#streaks.getOrInsertComputed(request.rule, () => this.#startStreak(failure, nowMs));
    const period = streak.periods.at(-1)!;
    period.requests++;
    period.failed++;
    const isOutdated = streak.hasChangedSince || nowMs - streak.failureSeenMs > FAILURE_KEPT_MS;
    if (isOutdated || isSameFailure(failure, streak.failure)) {
      streak.failure = failure;
      streak.failureSeenMs = nowMs;
    }
    streak.lastFailureMs = nowMs;
    streak.hasSucceededSince = false;
    streak.hasChangedSince = false;
    this.#schedule();
  }

  #startStreak(failure: Failure, nowMs: number): Streak {
    return {
      periods: [{ requests: 0, failed: 0 }],
      sinceMs: this.clock.now(),
      firstFailureMs: nowMs,
      lastFailureMs: nowMs,
      hasSucceededSince: false,
      hasChangedSince: false,
      failure,
      failureSeenMs: nowMs,
    };
  }

  #schedule(): void {
    this.#timer ??= this.clock.after(PERIOD_MS, () => this.#endPeriod());
  }

  #endPeriod(): void {
    const failing = new Map<string, FailingRoute>();
    for (const [id, streak] of this.#streaks) {
      const { serving, reason } = assessRequests(evidenceOf(streak), this.clock.monotonic());
      const { rule, url } = this.#ruleOf(id)!;
      if (serving === 'none') failing.set(id, { source: rule.source, url, sinceMs: streak.sinceMs, ...streak.failure });
      if (reason === 'RequestsSucceed' || reason === 'NoRecentRequests') this.#streaks.delete(id);
      if (streak.periods.at(-1)!.requests > 0) streak.periods.push({ requests: 0, failed: 0 });
      if (streak.periods.length > PERIODS_MAX) streak.periods.shift();
    }
    this.#failing = failing;
    this.#timer = undefined;
    if (this.#streaks.size > 0) this.#schedule();
    this.onPeriod();
  }

  #ruleOf(id: string): ServedRule | undefined {
    return (this.#rules ??= indexRules(this.#table, this.ports)).get(id);
  }

  #backendsOf(id: string): string {
    return backendsTextOf(this.#ruleOf(id)!.rule, this.#table.pools);
  }
}

const isSameFailure = (a: Failure, b: Failure): boolean =>
  a.status === b.status && a.symptom === b.symptom && a.backend === b.backend;

const evidenceOf = (streak: Streak): RequestEvidence => ({
  ...streak,
  requests: streak.periods.reduce((sum, { requests }) => sum + requests, 0),
  failed: streak.periods.reduce((sum, { failed }) => sum + failed, 0),
});
