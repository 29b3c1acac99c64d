/** Turns the flags of `troupe backup enable` into changes of the BackupPolicy. Pure. */
import type { SiteLimit } from '../../../schemas/backups/backup-policy.js';
import { KEEP_UNITS } from '../../../schemas/backups/held-retention.js';
import { isQuantity, valueOf } from '../../../schemas/meta/quantity.js';
import { durationMs } from '../../../server/process/durations.js';

export interface PolicyFlags {
  readonly schedule?: string;
  readonly timeZone?: string;
  readonly keep?: string;
  readonly pauseLimit?: string;
  readonly nodesAtOnce?: string;
  readonly excludeSite?: readonly string[];
  readonly limitSite?: readonly string[];
}

/** Returns a merge patch with only what the flags give. `known` has the names of the Sites. */
export function policyChanges(flags: PolicyFlags, before: readonly SiteLimit[], known: readonly string[]): object {
  const { schedule, timeZone, keep, pauseLimit, nodesAtOnce, excludeSite = [], limitSite = [] } = flags;
  const given: SiteLimit[] = [...excludeSite.map((name) => ({ name, exclude: true })), ...limitSite.map(parseLimit)];
  const names = given.map(({ name }) => name);
  for (const [i, name] of names.entries()) {
    if (names.indexOf(name) < i) throw new Error(`site ${name} is given twice`);
    if (!known.includes(name) && !before.some((site) => site.name === name))
      throw new Error(`site ${name} not found: \`troupe sites\` lists the sites`);
  }
  const sites = [
    ...before.filter(({ name }) => !names.includes(name)),
    ...given.filter((site) => site.exclude ?? site.kibPerSecond),
  ];
  const pauseLimitSeconds = pauseLimit === undefined ? undefined : durationMs(pauseLimit) / 1_000;
  if (!Number.isInteger(pauseLimitSeconds ?? 0)) throw new Error('--pause-limit must be whole seconds, such as 10s');
  return {
    schedule,
    timeZone,
    pauseLimitSeconds,
    ...(nodesAtOnce !== undefined && { nodesAtOnce: parseNodesAtOnce(nodesAtOnce) }),
    ...(keep !== undefined && { keep: parseKeep(keep) }),
    ...(given.length > 0 && { sites }),
  };
}

function parseNodesAtOnce(text: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new Error(`invalid --nodes-at-once ${text}: use a whole number, such as 2`);
  return Number(text);
}

function parseKeep(text: string): Record<string, number | null> {
  const keep: Record<string, number | null> = Object.fromEntries(Object.values(KEEP_UNITS).map((name) => [name, null]));
  for (const part of text.split(',')) {
    const [, count, unit = ''] = /^(\d{1,9})([hdwmy]?)$/.exec(part.trim()) ?? [];
    if (count === undefined || keep[KEEP_UNITS[unit]!] !== null)
      throw new Error(`invalid --keep ${text}: use a list such as 5,24h,7d,4w,6m,2y, with each unit at most once`);
    keep[KEEP_UNITS[unit]!] = Number(count);
  }
  return keep;
}

function parseLimit(text: string): SiteLimit {
  const [name = '', rate = ''] = text.split(/=(.*)/s);
  if (rate === 'none') return { name };
  if (isQuantity(rate) && valueOf(rate) >= 1_024) return { name, kibPerSecond: Math.floor(valueOf(rate) / 1_024) };
  throw new Error(`invalid --limit-site ${text}: use NAME=none, or at least 1Ki bytes per second, as in shop-12=500Ki`);
}
