/**
 * Batches a process's charges to the quota actors. Charges that arrive during a request to a quota go into the next
 * one, so that concurrent writes share a commit and do not fill its mailbox. A batch belongs to no originator, because
 * one that stops must not cancel the charges of others.
 */
import { resourceQuota } from '../schemas/kinds/core/resource-quota.js';
import { chargesOf, findQuotaViolation } from '../schemas/kinds/quota/charges.js';
import type { ResourceQuota } from '../schemas/kinds/quota/quota-usage.js';
import { quota as limits } from '../schemas/limits.js';
import type { Charge, SettledCharge } from '../schemas/messages/quota-accounting.js';
import type { ObjectKey } from '../schemas/meta/object.js';
import type { ObjectAsks } from '../runtime/writes/object-asks.js';

interface Answer {
  readonly quota: ResourceQuota;
  /** The IDs of the charges that the quota has recorded. */
  readonly charged: { has(id: string): boolean };
}

interface Batch {
  readonly charges: Charge[];
  readonly settled: SettledCharge[];
  readonly answer: Promise<Answer>;
}

export class QuotaAccounts {
  /** The latest batch of each quota, whether in flight or not yet sent. */
  readonly #last = new Map<ObjectKey, Batch>();
  readonly #open = new Set<Batch>();

  constructor(private readonly asks: ObjectAsks) {}

  /** Returns Kubernetes' denial message, or undefined if the quota accepted the charge. Throws StatusError. */
  async charge(key: ObjectKey, charge: Charge): Promise<string | undefined> {
    const batch = this.#batchFor(key);
    batch.charges.push(charge);
    const { quota, charged } = await batch.answer;
    if (charged.has(charge.id)) return undefined;
    return findQuotaViolation(quota, charge) ?? `quota ${quota.metadata.name} has changed; please try again`;
  }

  async settle(key: ObjectKey, settled: SettledCharge): Promise<void> {
    const batch = this.#batchFor(key);
    batch.settled.push(settled);
    await batch.answer;
  }

  #batchFor(key: ObjectKey): Batch {
    const last = this.#last.get(key);
    if (last && this.#open.has(last) && last.charges.length + last.settled.length < limits.batchMax) return last;
    const message = { charges: [], settled: [] };
    const batch: Batch = { ...message, answer: this.#send(key, message, last, () => this.#open.delete(batch)) };
    this.#open.add(batch);
    this.#last.set(key, batch);
    const end = () => {
      if (this.#last.get(key) === batch) this.#last.delete(key);
    };
    batch.answer.then(end, end);
    return batch;
  }

  async #send(
    key: ObjectKey,
    message: Pick<Batch, 'charges' | 'settled'>,
    before: Batch | undefined,
    close: () => void,
  ): Promise<Answer> {
    // Even without a previous batch, this await lets charges from the same synchronous run join.
    await before?.answer.catch(() => {});
    close();
    const { stored } = await this.asks.write(
      resourceQuota.type,
      key,
      'account',
      { ...message, readsStateKey: true },
      {},
    );
    return { quota: stored.object, charged: chargesOf(stored.object) };
  }
}
