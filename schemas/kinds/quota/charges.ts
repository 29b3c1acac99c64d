/**
 * Writes are charged to a quota serially and before they happen, so that together they cannot exceed it. The quota
 * records each charge until its controller has observed the write's outcome; otherwise a recount of the stored objects
 * would lose it.
 */
import { FORMER_CHARGES_KEY } from '../../../migrations/readers/schemas/kinds/quota/former-charges.js';
import { quota as limits } from '../../limits.js';
import type { QuotaAccounting, Charge, QuotaUsage } from '../../messages/quota-accounting.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { KubeObject } from '../../meta/object.js';
import { addQuantities, compareQuantities, excessOf, isQuantity, sumQuantities } from '../../meta/quantity.js';
import { type ResourceQuota, enforcedLimitsOf, typeOfResource } from './quota-usage.js';
import type { Amounts } from './usage.js';
import { STATE_PREFIX, withState } from '../../meta/state-annotations.js';

const CHARGES = `${STATE_PREFIX}charges`;
export const CHARGES_ANNOTATIONS: readonly string[] = [CHARGES, FORMER_CHARGES_KEY];

interface Pending {
  readonly atMs: number;
  readonly amounts: Amounts;
  /** The write has been committed, so any later recount includes it. */
  readonly isWritten?: true;
}

/** Returns the pending charges by id, oldest first. Invalid annotation contents are ignored. */
export function chargesOf({ metadata }: KubeObject): Map<string, Pending> {
  return new Map(CHARGES_ANNOTATIONS.flatMap((key) => parseCharges(metadata.annotations?.[key])));
}

function parseCharges(text: string | undefined): [string, Pending][] {
  if (text === undefined) return [];
  try {
    return Object.entries(JSON.parse(text) as Record<string, Pending>).filter(([, charge]) => isPending(charge));
  } catch {
    return [];
  }
}

const isPending = (charge: Partial<Pending> | null): boolean =>
  typeof charge?.atMs === 'number' && Object.values(charge.amounts ?? {}).every((amount) => isQuantity(amount));

const usedOf = ({ status }: ResourceQuota): Amounts => (status?.['used'] ?? {}) as Amounts;

/** Returns Kubernetes' message if the charge would exceed the quota, otherwise undefined. */
export function findQuotaViolation(quota: ResourceQuota, charge: Pick<Charge, 'type' | 'amounts'>): string | undefined {
  return describeExceeded(quota.metadata.name, enforcedLimitsOf(quota) ?? {}, usedOf(quota), charge);
}

function describeExceeded(
  quota: string,
  hard: Amounts,
  used: Amounts,
  { type, amounts }: Pick<Charge, 'type' | 'amounts'>,
): string | undefined {
  const names = Object.keys(hard)
    .filter((name) => typeOfResource(name) === type)
    .sort();
  if (names.some((name) => used[name] === undefined))
    return `status unknown for quota: ${quota}, resources: ${names.join(',')}`;
  const over = names.filter(
    (name) =>
      amounts[name] !== undefined && compareQuantities(addQuantities(used[name]!, amounts[name]), hard[name]!) > 0,
  );
  const shown = (list: Amounts) => over.map((name) => `${name}=${list[name]}`).join(',');
  return over.length > 0
    ? `exceeded quota: ${quota}, requested: ${shown(amounts)}, used: ${shown(used)}, limited: ${shown(hard)}`
    : undefined;
}

/** Returns the quota with an accounting message applied; the same quota if nothing changes. */
export function applyAccounting(quota: ResourceQuota, message: QuotaAccounting, nowMs: number): ResourceQuota {
  const pending = chargesOf(quota);
  let hard = enforcedLimitsOf(quota);
  let used = { ...usedOf(quota) };
  if (message.count) {
    dropSettledCharges(pending, message.count, nowMs);
    ({ hard } = message.count);
    used = withPending(message.count, pending);
  }
  for (const { id, isUsed } of message.settled ?? []) {
    const charge = pending.get(id);
    if (!charge) continue;
    if (isUsed) {
      pending.set(id, { ...charge, isWritten: true });
      continue;
    }
    pending.delete(id);
    for (const name in charge.amounts) used[name] = excessOf(used[name] ?? '0', charge.amounts[name]!);
  }
  for (const charge of message.charges ?? []) {
    if (pending.has(charge.id) || describeExceeded(quota.metadata.name, hard ?? {}, used, charge) !== undefined)
      continue;
    const amounts = Object.fromEntries(Object.entries(charge.amounts).filter(([name]) => hard?.[name] !== undefined));
    for (const name in amounts) used[name] = addQuantities(used[name]!, amounts[name]!);
    pending.set(charge.id, { atMs: nowMs, amounts });
  }
  const next = {
    ...quota,
    metadata: withCharges(quota.metadata, pending),
    status: { ...quota.status, ...(hard && { hard, used }) },
  };
  return deepEqual(next, quota) ? quota : next;
}

function dropSettledCharges(pending: Map<string, Pending>, { seen }: QuotaUsage, nowMs: number): void {
  for (const id of seen) pending.delete(id);
  for (const [id, charge] of pending) {
    if (charge.atMs + limits.chargeMs <= nowMs) pending.delete(id);
    // The clock of the host that recorded the charge was ahead. Restart the charge's timeout from now, or it would hold
    // quota for that much longer.
    else if (charge.atMs > nowMs) pending.set(id, { ...charge, atMs: nowMs });
  }
}

function withPending({ used }: QuotaUsage, pending: ReadonlyMap<string, Pending>): Record<string, string> {
  const charged = [...pending.values()].map(({ amounts }) => amounts);
  const sum = (name: string) => sumQuantities([used[name]!, ...charged.flatMap((amounts) => amounts[name] ?? [])]);
  return Object.fromEntries(Object.keys(used).map((name) => [name, sum(name)]));
}

/** Drops the oldest charges if there are too many. They are the most likely to be stored and counted already. */
function withCharges(metadata: KubeObject['metadata'], pending: ReadonlyMap<string, Pending>): KubeObject['metadata'] {
  const kept = [...pending].slice(-limits.chargesMax);
  const text = kept.length > 0 ? JSON.stringify(Object.fromEntries(kept)) : undefined;
  return withState(metadata, { [FORMER_CHARGES_KEY]: undefined, [CHARGES]: text });
}

/** Keeps the charges on `next`, in place. Otherwise a client that replaces the annotations would refund them. */
export function keepCharges(next: { metadata: KubeObject['metadata'] }, previous: typeof next): void {
  next.metadata = withState(next.metadata, { [CHARGES]: previous.metadata.annotations?.[CHARGES] });
}
