/** Lets the cluster settle after a step, and checks it. */
import type { SettledCluster } from '../../sdk/definitions/extension-tests.js';
import type { Kind } from '../../sdk/definitions/kind.js';
import { ScoringPolicy } from '../../sdk/manifests/names.js';
import { withDeadline } from '../../sdk/runner/with-deadline.js';
import type { ScoringPolicyStatus } from '../../schemas/scheduling/scoring-policy.js';
import { describeError, type Finding } from './findings/finding.js';
import { isAllowed, type RunContext, typeOf } from './findings/run-context.js';
import { findDuplicate, findOrphan, findStuckObject, groupSiblings, type Siblings } from './findings/settled-checks.js';
import { MINUTE_MS } from './plan/plan.js';
import type { ExtensionProcesses } from './process/extension-processes.js';
import { inScope, type UserScope } from './process/user-scope.js';
import type { AdminClient } from './workload/admin-client.js';
import type { Workload } from './workload/workload.js';

/** The cluster counts as settled after this long without a change, or after QUIET_MS_MAX if something polls. */
const QUIET_MS = 2_000;
const QUIET_MS_MAX = 20_000;
/** How long the extension may take to start, and one of its functions to finish. */
const WORK_MS_MAX = 2 * MINUTE_MS;
/** A check fails only if it still does so after this much more time, in which retries and polls can repair things. */
const GRACE = { rounds: 3, waitMs: 7_000, skipMs: 5 * MINUTE_MS };

export interface SettlerParts extends RunContext {
  readonly processes: ExtensionProcesses;
  readonly client: AdminClient;
  readonly workload: Workload;
  readonly fake: unknown;
  readonly testScope: UserScope;
  readonly onActivity: (text: string) => void;
}

export class Settler {
  constructor(private readonly parts: SettlerParts) {}

  /** Ends the faults. `withoutFaults` is what a run without faults had created at this step, if that is known. */
  async settle(withoutFaults?: ReadonlyMap<string, Siblings>): Promise<void> {
    const { processes, client, report } = this.parts;
    await this.waitUntilQuiet();
    processes.faults.disarm();
    if (processes.resume()) await this.waitUntilQuiet();
    let finding = await this.#check(withoutFaults);
    for (let round = 0; finding && round < GRACE.rounds; round++) {
      await client.sleep(GRACE.waitMs);
      await this.waitUntilQuiet(0);
      if (await this.#check(withoutFaults)) await this.skipTime(GRACE.skipMs);
      finding = await this.#check(withoutFaults);
    }
    if (finding) report(finding);
  }

  async skipTime(ms: number): Promise<void> {
    const { world, processes, testScope } = this.parts;
    world.advanceWallClock(ms);
    testScope.clock.skip(ms);
    processes.skipTime(ms);
    await this.waitUntilQuiet();
  }

  /** Waits until the extension has a leader and has been idle for `quietMs`. */
  async waitUntilQuiet(quietMs = QUIET_MS): Promise<void> {
    const { world, cluster, processes, client, report } = this.parts;
    const startMs = world.elapsedMs;
    let disruptedMs = startMs;
    const isQuiet = () => {
      const nowMs = world.elapsedMs;
      if (!cluster.server || !processes.leader || processes.watches.isStale) disruptedMs = nowMs;
      if (processes.active.some(({ pending }) => pending.size > 0)) return false;
      const activeMs = Math.max(disruptedMs, cluster.lastChangeMs, processes.faults.lastCallMs);
      return nowMs - activeMs >= quietMs || nowMs - disruptedMs >= QUIET_MS_MAX;
    };
    if (await client.waitFor(isQuiet, WORK_MS_MAX)) return;
    // Many slow calls in a row are no hang.
    const calls = processes.active.flatMap(({ pending }) => [...pending]);
    await client.waitFor(
      () => !processes.active.some(({ pending }) => calls.some((it) => pending.has(it))),
      WORK_MS_MAX,
    );
    const stuck = calls.find((call) => processes.active.some(({ pending }) => pending.has(call)));
    if (stuck) report({ type: 'hang', message: `${stuck.text} did not finish within 2 minutes of simulated time.` });
    const cause = processes.active.at(-1)?.lastWarning ?? 'it logged no reason';
    if (!processes.leader) report({ type: 'error', message: `The extension does not become ready: ${cause}` });
  }

  async #check(withoutFaults: ReadonlyMap<string, Siblings> | undefined): Promise<Finding | undefined> {
    const { extension, processes, workload } = this.parts;
    const [created, { objects }] = [processes.writes.created(), workload];
    const failures = processes.leader?.failures;
    const findings = [
      findStuckObject([...objects, ...created.map(({ object }) => object)], (key) => failures?.get(key)),
      this.#findLastingFailure(),
      findDuplicate(groupSiblings(this.parts, created), withoutFaults),
      objects.length === 0 ? findOrphan(this.parts, created) : undefined,
    ];
    return findings.find((it) => it && !isAllowed(extension, it.type)) ?? this.#runUserCheck();
  }

  #findLastingFailure(): Finding | undefined {
    const { extension, cluster, processes } = this.parts;
    if (extension.type === 'admission') return undefined;
    const [type, kind] =
      extension.type === 'operator' ? [typeOf(extension.kind), extension.kind.kind] : ['nodes', 'Node'];
    const [key, failure] = [...(processes.leader?.failures ?? [])].find(([key]) => cluster.get(type, key)) ?? [];
    return key ? { type: 'error', message: `Every attempt for ${kind} ${key} fails: ${failure}` } : undefined;
  }

  async #runUserCheck(): Promise<Finding | undefined> {
    const { extension, cluster, world, fake, testScope, onActivity } = this.parts;
    const { test } = extension;
    if (!test?.check) return undefined;
    const list = (kind: Kind) => structuredClone(cluster.list(typeOf(kind)));
    const status = cluster.get(typeOf(ScoringPolicy), extension.name)?.['status'] as ScoringPolicyStatus | undefined;
    const nodes = extension.type === 'scoring' ? cluster.list('nodes').map(({ metadata }) => metadata.name) : [];
    const scores = Object.fromEntries(nodes.map((name) => [name, status?.nodes?.[name] ?? 0]));
    const settled = { list, fake, scores } as SettledCluster<unknown> & { scores: typeof scores };
    onActivity('test.check');
    try {
      await withDeadline(world.nature.clock, { ms: WORK_MS_MAX, what: 'test.check' }, async () =>
        inScope(testScope, () => test.check!(settled)),
      );
      return undefined;
    } catch (error) {
      return { type: 'failed-check', message: describeError(error) };
    }
  }
}
