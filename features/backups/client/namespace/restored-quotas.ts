/** Puts a namespace's quotas in force before anything that makes pods is created. Every step can be repeated. */
import { ForegroundClock, sleep } from '../../../../runtime/process/clock.js';
import {
  enforcedLimitsOf,
  hardOf,
  type ResourceQuota,
  typeOfResource,
} from '../../../../schemas/kinds/quota/quota-usage.js';
import type { Amounts } from '../../../../schemas/kinds/quota/usage.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { compareQuantities } from '../../../../schemas/meta/quantity.js';
import type { ObjectWriter } from './object-writer.js';
import { nameOf } from '../objects/restored-objects.js';

const clock = new ForegroundClock();
const POLL_MS = 200;
/** A minute, which outlasts the failover of the quota controller. */
const POLLS_MAX = 300;

/**
 * A quota may be lower than what the namespace had. So a limit on the number of the objects that follow it is raised to
 * theirs, until they are back. No limit on pods ever is.
 */
export class RestoredQuotas {
  /** By type, such as `deployments.apps`. */
  readonly #counts: ReadonlyMap<string, number>;

  constructor(
    private readonly writer: ObjectWriter,
    private readonly quotas: readonly KubeObject[],
    following: readonly KubeObject[],
  ) {
    const byType = Map.groupBy([...quotas, ...following], (object) => writer.resourceOf(object));
    byType.delete('pods');
    this.#counts = new Map(Array.from(byType, ([type, objects]) => [type, objects.length]));
  }

  /** Admission ignores a quota until its controller has counted. Throws one line if that does not happen. */
  async enforce(): Promise<void> {
    for (const quota of this.quotas) {
      const hard = { ...hardOf(quota), ...this.#raisedLimitsOf(quota) };
      await this.writer.create({ ...quota, spec: { ...quota['spec'], hard } }).catch(({ message }: Error) => {
        throw new Error(`failed to restore ${nameOf(quota)}: ${message}`);
      });
      await this.#replaceLimits(quota, hardOf(quota), this.#raisedLimitsOf(quota));
    }
    for (const quota of this.quotas) await this.#awaitCount(quota);
  }

  /** Gives the raised limits the values of the backup. */
  async lower(): Promise<void> {
    for (const quota of this.quotas) await this.#replaceLimits(quota, this.#raisedLimitsOf(quota), hardOf(quota));
  }

  #raisedLimitsOf(quota: ResourceQuota): Amounts {
    const raised = Object.entries(hardOf(quota)).flatMap(([name, limit]) => {
      const count = String(this.#counts.get(typeOfResource(name) ?? '') ?? 0);
      return compareQuantities(count, limit) > 0 ? [[name, count]] : [];
    });
    return Object.fromEntries(raised);
  }

  /** Leaves a limit alone that an administrator has changed since an earlier attempt. */
  async #replaceLimits(quota: KubeObject, from: Amounts, to: Amounts): Promise<void> {
    const stored = await this.writer.find(quota);
    const isDue = ([name]: [string, string]): boolean => {
      const current = stored && hardOf(stored)[name];
      return current !== undefined && from[name] !== undefined && compareQuantities(current, from[name]) === 0;
    };
    const changes = Object.entries(to).filter(isDue);
    if (changes.length > 0) await this.writer.patch(quota, { spec: { hard: Object.fromEntries(changes) } });
  }

  async #awaitCount(quota: KubeObject): Promise<void> {
    for (let polls = 0; polls < POLLS_MAX; polls++) {
      const stored = await this.writer.find(quota);
      if (stored && deepEqual(enforcedLimitsOf(stored) ?? {}, hardOf(stored))) return;
      await sleep(clock, POLL_MS);
    }
    throw new Error(
      `${nameOf(quota)} has no status yet, so it would limit no pod: check \`troupe problems\`, and repeat this command`,
    );
  }
}
