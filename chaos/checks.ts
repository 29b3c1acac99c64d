/** The externally observable invariants that are checked at the end of a chaos run. */
import { type ClusterClient } from '../client/cluster-client.js';
import type { ChaosLoad, ExpectedState } from './load.js';
import type { Check } from './report.js';
import type { Ownership, ShardChecker } from './shard-checker.js';
import type { WatchChecker } from './watch-checker.js';

const shownMax = 3;
/** A slow machine may occasionally lose a lease. More than one loss in ten minutes counts as a failure. */
const leaseLostPerMs = 1 / (10 * 60_000);

export const checkNames = {
  writes: 'every acknowledged write is there',
  answers: 'clients saw only answers that may be retried',
  watch: 'a watch saw every acknowledged write once and in order',
  owners: 'every shard has an owner',
  claims: 'no two hosts had the same claim of a shard',
  leases: 'no lease was lost without a fault',
} as const;

export function ownerCheck({ shards, withoutOwner }: Ownership): Check {
  return check('owners', withoutOwner, `${shards} shards`);
}

export function claimCheck(record: ShardChecker): Check {
  return check('claims', record.violations, 'as reported by the hosts');
}

/** Checks the leases of hosts that no fault targeted. Tolerates one loss per ten minutes, and always at least one. */
export function leaseCheck(record: ShardChecker, faultedHosts: ReadonlySet<string>, lastedMs: number): Check {
  const lost = record.leasesLost(faultedHosts);
  const total = lost.reduce((sum, { count }) => sum + count, 0);
  const isBroken = total > Math.max(1, lastedMs * leaseLostPerMs);
  const detail = total === 0 ? 'none' : lost.map(({ host, count }) => `${host}: ${count}`).join(', ');
  return { name: checkNames.leases, verdict: isBroken ? 'broken' : 'held', detail };
}

/** Lists the written objects and compares them with the acknowledged writes. Throws if the request fails. */
export async function writeCheck(load: ChaosLoad, client: Pick<ClusterClient, 'get'>, where: string): Promise<Check> {
  const list = await client.get<{ items: { metadata: { name: string }; data?: { value?: string } }[] }>(where);
  const found = new Map(list.items.map(({ metadata, data }) => [metadata.name, data?.value]));
  const failures = [...load.known].flatMap(([name, known]) => checkObject(name, known, found.get(name)));
  return check('writes', failures, `${load.known.size} objects read back`);
}

export function checkObject(
  name: string,
  { confirmed, indeterminate }: ExpectedState,
  found: string | undefined,
): string[] {
  if (found === confirmed || (indeterminate && found === indeterminate.value)) return [];
  return [`${name} should be ${confirmed ?? 'absent'} but is ${found ?? 'absent'}`];
}

export function answerCheck({ unexpected }: ChaosLoad): Check {
  return check('answers', unexpected, 'no errors other than 429, 5xx and lost connections');
}

export function watchCheck(watch: WatchChecker, load: ChaosLoad): Check {
  const broken = [...watch.violations, ...watch.missing(load.acknowledged).map((what) => `${what} was not seen`)];
  return check('watch', broken, `${load.acknowledged.length} writes, ${watch.resumes} resumes`);
}

export function notChecked(name: keyof typeof checkNames, reason: string): Check {
  return { name: checkNames[name], verdict: 'not checked', detail: reason };
}

function check(name: keyof typeof checkNames, broken: readonly string[], detail: string): Check {
  if (broken.length === 0) return { name: checkNames[name], verdict: 'held', detail };
  const more = broken.length > shownMax ? `, and ${broken.length - shownMax} more` : '';
  return { name: checkNames[name], verdict: 'broken', detail: broken.slice(0, shownMax).join('; ') + more };
}
