/**
 * Decides which ScoringPolicies are in effect, and computes the points that a call for bids carries. Only the
 * auctioneer reads the policies, so all bidders agree on the tables and their expiry. A new table wakes no pod.
 */
import type { PodIdentity } from '../../../schemas/messages/auction.js';
import type { MatchingPolicy } from '../../../schemas/messages/placement.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { scorePartOf } from '../../../schemas/placement/policy-texts.js';
import { scoringLimits } from '../../../schemas/scheduling/scoring-policy.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import type { View } from '../../../runtime/views/view.js';
import { SCHEDULER } from '../facts/scheduling-views.js';
import type { CallAdditions } from './lazy-policies.js';
import { byAge, sumOf, type Table, tablesView } from './scoring-table.js';

/** A `renewTime` further in the future than this comes from a wrong clock, and says nothing about the table's age. */
const CLOCK_SKEW_MAX_MS = 60_000;
const SUMS_MAX = 64;

export class ScoringTables {
  readonly stop: () => void;
  /** The monotonic time of each table's last renewal, by name. */
  readonly #renewedMs = new Map<string, number>();
  /** The names of all policies, oldest first. */
  #order: readonly string[] | undefined;
  #inEffect: { readonly tables: readonly Table[]; readonly untilMs: number } | undefined;
  /** Points by node, for the sets of tables that pods have matched. */
  readonly #sums = new Map<string, ReadonlyMap<string, number>>();

  private constructor(
    private readonly self: ActorContext,
    private readonly view: View<Table>,
  ) {
    for (const [, table] of view.all()) this.#estimateRenewal(table);
    this.stop = view.onChange(({ key, before, after }) => this.#changed(key, before, after));
  }

  static async open(self: ActorContext): Promise<ScoringTables> {
    const view = await self.views.of(tablesView);
    await view.fresh();
    return new ScoringTables(self, view);
  }

  /** For a table whose renewal this auctioneer has not seen. Only here do wall clocks matter. */
  #estimateRenewal({ name, renewTime }: Table): void {
    const { clock } = this.self;
    const ageMs = renewTime === undefined ? Number.NaN : clock.now() - parseTime(renewTime);
    if (ageMs >= -CLOCK_SKEW_MAX_MS) this.#renewedMs.set(name, clock.monotonic() - Math.max(ageMs, 0));
  }

  #changed(name: string, before: Table | undefined, after: Table | undefined): void {
    this.#inEffect = undefined;
    if (before?.uid !== after?.uid) {
      this.#order = undefined;
      this.#renewedMs.delete(name);
      if (after) this.#estimateRenewal(after);
    } else if (after?.renewTime === undefined) this.#renewedMs.delete(name);
    else if (before?.renewTime !== after.renewTime) {
      this.#renewedMs.set(name, this.self.clock.monotonic());
      if (!this.#tables().some((table) => table.name === name)) this.#reportIgnored(after);
    }
  }

  #reportIgnored({ name, uid }: Table): void {
    this.self.events.record({
      involved: { apiVersion: 'scheduling.troupe.dev/v1', kind: 'ScoringPolicy', name, uid },
      type: 'Warning',
      reason: 'TooManyPolicies',
      message: `The policy is ignored, because ${scoringLimits.policiesMax} older policies are in effect. Delete one of them.`,
      component: SCHEDULER,
    });
  }

  #expiryMs({ name, validForMs }: Table): number {
    return (this.#renewedMs.get(name) ?? Number.NEGATIVE_INFINITY) + validForMs;
  }

  *#oldestFirst(): Iterable<Table> {
    this.#order ??= Array.from(this.view.all(), ([, table]) => table)
      .sort(byAge)
      .map(({ name }) => name);
    for (const name of this.#order) yield this.view.get(name)!;
  }

  /** Returns the tables in effect. */
  #tables(): readonly Table[] {
    const nowMs = this.self.clock.monotonic();
    if (this.#inEffect && nowMs < this.#inEffect.untilMs) return this.#inEffect.tables;
    const tables: Table[] = [];
    for (const table of this.#oldestFirst())
      if (this.#expiryMs(table) > nowMs && tables.push(table) === scoringLimits.policiesMax) break;
    this.#inEffect = { tables, untilMs: Math.min(...tables.map((table) => this.#expiryMs(table))) };
    this.#sums.clear();
    return tables;
  }

  #matching({ labels }: PodIdentity): readonly Table[] {
    return this.#tables().filter(({ selects }) => selects(labels));
  }

  get isEmpty(): boolean {
    return this.#tables().length === 0;
  }

  /** Returns a key that is equal for pods which the same tables select. */
  keyOf(identity: PodIdentity): string {
    return this.#matching(identity)
      .map(({ name }) => name)
      .join();
  }

  /** Returns undefined if no table selects the pod. A bid needs only the sum, and an explanation each table. */
  scoresFor(identity: PodIdentity, isItemized: boolean): CallAdditions | undefined {
    const tables = this.#matching(identity);
    if (tables.length === 0) return undefined;
    const parts = isItemized
      ? tables.map((table) => [scorePartOf(table.name), this.#sumOf([table])] as const)
      : [['', this.#sumOf(tables)] as const];
    return ({ nodes }) => {
      const pointsIn = (sum: ReadonlyMap<string, number>) =>
        [...nodes].filter((node) => sum.get(node)).map((node) => [node, sum.get(node)!] as const);
      const policyScores = parts.map(([part, sum]) => ({ part, points: pointsIn(sum) }));
      return isItemized || policyScores[0]!.points.length > 0 ? { policyScores } : {};
    };
  }

  #sumOf(tables: readonly Table[]): ReadonlyMap<string, number> {
    const key = tables.map(({ name }) => name).join();
    let sum = this.#sums.get(key);
    if (!sum) {
      if (this.#sums.size >= SUMS_MAX) this.#sums.clear();
      this.#sums.set(key, (sum = sumOf(tables)));
    }
    return sum;
  }

  /** Lists the policies that select the pod: all that are in effect, and a bounded number of the others. */
  explain(identity: PodIdentity): MatchingPolicy[] {
    const policies = this.#matching(identity).map(
      ({ name, weight }): MatchingPolicy => ({ name, weight, state: 'active' }),
    );
    const active = new Set(policies.map(({ name }) => name));
    for (const table of this.#oldestFirst()) {
      const { name, weight, selects } = table;
      if (policies.length >= active.size + scoringLimits.policiesMax) break;
      if (active.has(name) || !selects(identity.labels)) continue;
      policies.push({
        name,
        weight,
        state: this.#expiryMs(table) > this.self.clock.monotonic() ? 'ignored' : 'expired',
      });
    }
    return policies;
  }
}
