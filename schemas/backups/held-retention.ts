/** Compares and prints retentions, and delays a shorter one. Pure. */
import { formatTime, parseTime } from '../meta/time.js';
import type { BackupPolicy, HeldRetention, Retention } from './backup-policy.js';

/** The units of `--keep`. */
export const KEEP_UNITS: Readonly<Record<string, keyof Retention>> = {
  '': 'last',
  h: 'hourly',
  d: 'daily',
  w: 'weekly',
  m: 'monthly',
  y: 'yearly',
};
/** Long enough to notice a mistyped retention. */
export const SHORTENING_DAYS = 7;
const DAY_MS = 86_400_000;

/** The value of `--keep` that sets this retention. */
export const formatKeep = (keep: Retention): string =>
  Object.entries(KEEP_UNITS)
    .flatMap(([unit, name]) => (keep[name] ? `${keep[name]}${unit}` : []))
    .join();

/** Keeps what either keeps. */
export const mergeKeep = (a: Retention, b: Retention = {}): Retention =>
  Object.fromEntries(Object.values(KEEP_UNITS).map((name) => [name, Math.max(a[name] ?? 0, b[name] ?? 0)]));

/** Whether `keep` keeps fewer snapshots than `other` in any unit. */
export const isShorter = (keep: Retention, other: Retention): boolean =>
  Object.values(KEEP_UNITS).some((name) => (keep[name] ?? 0) < (other[name] ?? 0));

export const effectiveKeep = ({ spec, status }: BackupPolicy): Retention =>
  mergeKeep(spec.keep, status?.retention?.keep);

/** Counts the days one at a time, so that a clock that jumps ahead costs one day and not all. */
export function holdRetention(policy: BackupPolicy, nowMs: number): HeldRetention {
  const wanted = policy.spec.keep;
  const keep = effectiveKeep(policy);
  if (!isShorter(wanted, keep)) return { keep };
  const countedTime = formatTime(nowMs);
  const before = policy.status?.retention?.shortening;
  if (!before || isShorter(wanted, before.to))
    return { keep, shortening: { to: wanted, daysLeft: SHORTENING_DAYS, countedTime } };
  const elapsedMs = nowMs - parseTime(before.countedTime);
  if (elapsedMs >= 0 && elapsedMs < DAY_MS) return { keep, shortening: { ...before, to: wanted } };
  const daysLeft = elapsedMs < 0 ? before.daysLeft : before.daysLeft - 1;
  return daysLeft > 0 ? { keep, shortening: { to: wanted, daysLeft, countedTime } } : { keep: mergeKeep(wanted) };
}

/** Such as `5,7d`, followed by the longer retention that is still in effect. */
export function describeRetention(policy: BackupPolicy): string {
  const { spec, status } = policy;
  const held = effectiveKeep(policy);
  if (!isShorter(spec.keep, held)) return formatKeep(spec.keep);
  const days = status?.retention?.shortening?.daysLeft ?? SHORTENING_DAYS;
  return `${formatKeep(spec.keep)} (${formatKeep(held)} stays in effect for ${days} more ${days === 1 ? 'day' : 'days'})`;
}
