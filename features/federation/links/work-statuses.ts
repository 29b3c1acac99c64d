/** Commits the statuses that a member reports for its Works. A report that changes nothing costs no commit. */
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { sleep } from '../../../runtime/process/clock.js';
import { type Rate, TokenBuckets } from '../../../runtime/process/token-buckets.js';
import { workNamespaceOf } from '../../../schemas/federation/cluster-profile.js';
import { hasJobResult, type Work, WORK_TYPE, type WorkStatus } from '../../../schemas/federation/work.js';
import { digestOfWork, type WorkReport, type WorkReports } from '../../../schemas/messages/member-link.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { type Condition, keyOf } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { TooManyRequestsError } from '../../../schemas/errors.js';
import type { HubObjects } from './hub-objects.js';
import { itemTextOf } from './work-feed.js';

/** Statuses per member, so that one cannot occupy the hub's store. An agent that is held back sends only the latest. */
const RATE: Rate = { perSecond: 200, burst: 4_000 };
const THROTTLE_MS = 100;

function dated(conditions: readonly Condition[] = [], before: readonly Condition[] | undefined, now: string) {
  return conditions.map((condition) => conditionOf(setCondition(before, condition, now), condition.type)!);
}

function withTransitionTimes(status: WorkStatus, before: WorkStatus | undefined, now: string): WorkStatus {
  const manifestConditions = status.manifestConditions?.map(({ identifier, conditions }, index) => ({
    identifier,
    conditions: dated(conditions, before?.manifestConditions?.[index]?.conditions, now),
  }));
  return {
    ...status,
    conditions: dated(status.conditions, before?.conditions, now),
    ...(manifestConditions && { manifestConditions }),
  };
}

export class WorkStatuses {
  #last = { session: '', serial: 0 };
  #isWriting = false;
  readonly #budget: TokenBuckets;

  constructor(
    private readonly self: ActorContext,
    private readonly objects: HubObjects,
  ) {
    this.#budget = new TokenBuckets(RATE, 1, self.clock);
  }

  /** Returns the names of the Works whose statuses may not be stored. One batch at a time, so that order is kept. */
  async write({ session, serial, reports }: WorkReports): Promise<string[]> {
    if (this.#isWriting) throw new TooManyRequestsError('the previous report is still being written');
    if (session === this.#last.session && serial <= this.#last.serial) return reports.map(({ name }) => name);
    this.#last = { session, serial };
    this.#isWriting = true;
    const written = await Promise.all(reports.map((report) => this.#write(report).catch(() => false)));
    while (!this.#budget.tryAcquire('', reports.length)) await sleep(this.self.clock, THROTTLE_MS);
    this.#isWriting = false;
    return reports.flatMap(({ name }, index) => (written[index] ? [] : [name]));
  }

  async #write({ name, digest, status }: WorkReport): Promise<boolean> {
    const key = keyOf(workNamespaceOf(this.self.name), name);
    const uid = this.objects.works?.get(key)?.uid;
    if (uid === undefined) return false;
    let isCurrent = false;
    await this.self.client.updateStatus<Work>(WORK_TYPE, key, uid, (work) => {
      isCurrent = digestOfWork(itemTextOf(work)) === digest;
      const result = hasJobResult(work) && { object: work.status!.object! }; // A rebuilt member reports none.
      const next = withTransitionTimes({ ...result, ...status }, work.status, formatTime(this.self.clock.now()));
      return isCurrent && !deepEqual(next, work.status) ? next : undefined;
    });
    return isCurrent;
  }
}
