/** Lets the cluster settle after a step, and checks it. */
import type { SettledCluster } from '../../sdk/definitions/extension-tests.js';
import type { Kind } from '../../sdk/definitions/kind.js';
import { ScoringPolicy } from '../../sdk/manifests/names.js';
import { withDeadline } from '../../sdk/runner/with-deadline.js';
import { keyOfObject } from '../../schemas/meta/object.js';
import type { ScoringPolicyStatus } from '../../schemas/scheduling/scoring-policy.js';
import { describeError, type Finding } from './findings/finding.js';
import { isAllowed, type RunContext, typeOf } from './findings/run-context.js';
import {
  findDuplicate,
  findOrphan,
  findStuckObject,
  groupSiblings,
  isNameConflictInSpec,
  type Siblings,
} from './findings/settled-checks.js';
import { DAY_MS, describeDuration, MINUTE_MS } from './plan/plan.js';
import type { ExtensionProcesses } from './process/extension-processes.js';
import { inScope, type UserScope } from './process/user-scope.js';
import type { AdminClient } from './workload/admin-client.js';
import type { Workload } from './workload/workload.js';

/** The cluster counts as settled after this long without a change, or after QUIET_MS_MAX if something polls. */
const QUIET_MS = 2_000;
const QUIET_MS_MAX = 20_000;
/** How long the extension may take to start, and one of its functions to finish. */
const WORK_MS_MAX = 2 * MINUTE_MS;
/**
 * A failed check is repeated in rounds, in which retries and polls can repair things. They continue while the extension
 * makes calls without an error, as it does while it polls a slow system.
 */
const GRACE = { roundsMin: 3, roundsMax: 20, waitMs: 7_000, skipMs: 5 * MINUTE_MS };
/** A finalizer that has no error may be waiting for a retention period. */
const RETENTION_SKIP_MS = 31 * DAY_MS;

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
    const { world, processes, report } = this.parts;
    await this.waitUntilQuiet();
    processes.faults.disarm();
    if (processes.resume()) await this.waitUntilQuiet();
    let finding = await this.#check(withoutFaults);
    for (
      let [round, idleRounds] = [0, 0];
      finding && round < GRACE.roundsMax && idleRounds < GRACE.roundsMin;
      round++
    ) {
      const startMs = world.elapsedMs;
      finding = await this.#checkLater(withoutFaults);
      const isWorking = processes.faults.lastCallMs > startMs && !this.#findLastingFailure();
      idleRounds = isWorking ? 0 : idleRounds + 1;
    }
    if (finding) report(finding);
  }

  async #checkLater(withoutFaults: ReadonlyMap<string, Siblings> | undefined): Promise<Finding | undefined> {
    const { client, story } = this.parts;
    await client.sleep(GRACE.waitMs);
    await this.waitUntilQuiet(0);
    const finding = await this.#check(withoutFaults);
    if (!finding) return undefined;
    const isRetained = finding.type === 'stuck-finalizer' && !this.#findLastingFailure();
    const ms = isRetained ? RETENTION_SKIP_MS : GRACE.skipMs;
    story.add('test', `waits ${describeDuration(ms)} for a failed check to pass`, true);
    await this.skipTime(ms);
    return this.#check(withoutFaults);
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
      findStuckObject(objects, created, (key) => failures?.get(key)),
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
    for (const [key, failure] of processes.leader?.failures ?? []) {
      const object = cluster.get(type, key);
      if (object && !isNameConflictInSpec(object, failure))
        return { type: 'error', message: `Every attempt for ${kind} ${key} fails: ${failure}` };
    }
    return undefined;
  }

  /** Returns the UIDs of what a former leader's last request created for an object that was already gone. */
  #unavoidableLeftovers(): Set<string> {
    const { extension, cluster, processes } = this.parts;
    if (extension.type !== 'operator') return new Set();
    const leftovers = processes.writes
      .created()
      .filter(({ isLate, subject }) => isLate && subject && !cluster.get(typeOf(extension.kind), keyOfObject(subject)));
    return new Set(leftovers.map(({ object }) => object.metadata.uid));
  }

  async #runUserCheck(): Promise<Finding | undefined> {
    const { extension, cluster, world, fake, testScope, onActivity } = this.parts;
    const { test } = extension;
    if (!test?.check) return undefined;
    const hidden = this.#unavoidableLeftovers();
    const list = (kind: Kind) =>
      structuredClone(cluster.list(typeOf(kind)).filter(({ metadata }) => !hidden.has(metadata.uid)));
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
