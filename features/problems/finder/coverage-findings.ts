/** Finds the data that backups do not include, once they are enabled. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { BACKUP_POLICY_TYPE, type BackupPolicy, POLICY_NAME } from '../../../schemas/backups/backup-policy.js';
import { type InventoryItem, takeInventory, WORKLOAD_TYPES } from '../../../schemas/backups/inventory.js';
import { VOLUME_BACKUP_TYPE } from '../../../schemas/backups/volume-backup.js';
import { isTopWorkload, needsOf } from '../../../schemas/backups/workload-needs.js';
import { keyOf, type KubeObject } from '../../../schemas/meta/object.js';
import { type Finding, sentence, timeOr } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

/** Spares each search the parsing of the workloads that have not changed and need nothing. */
const withoutNeeds = new WeakSet<CacheEntry>();
/** Keeps a problem's text short. */
const ITEMS_NAMED_MAX = 3;

function hasNeeds(entry: CacheEntry): boolean {
  if (withoutNeeds.has(entry) || !isTopWorkload({ metadata: entry.ties })) return false;
  if (needsOf(entry.object).length > 0) return true;
  withoutNeeds.add(entry);
  return false;
}

/** A claim whose backup has failed has a problem of its own. */
const isProblem = ({ state, kind }: InventoryItem): boolean =>
  state === 'Uncovered' || (state === 'Failed' && kind !== 'Claim');

function findingOf(object: KubeObject, items: readonly InventoryItem[]): Finding {
  const named = items.slice(0, ITEMS_NAMED_MAX);
  const causes = named.map(({ description, message }) => `Backups lack ${description}: ${sentence(message)}`);
  if (items.length > named.length) causes.push(`They lack ${items.length - named.length} more.`);
  const { fix = '', namespace } = items[0]!;
  return {
    reason: 'DataNotBackedUp',
    sinceMs: timeOr(object),
    cause: causes.join(' '),
    advice: sentence(fix.charAt(0).toUpperCase() + fix.slice(1)),
    command: `troupe backup list${namespace && ` -n ${namespace}`}`,
  };
}

export async function findUncoveredData(scope: ProblemScope): Promise<[CacheEntry, Finding][]> {
  const policy = (await scope.lookup(BACKUP_POLICY_TYPE, POLICY_NAME)) as BackupPolicy | undefined;
  if (!policy) return [];
  const entries = new Map<string, CacheEntry>();
  const read = async (type: string, isWanted: (entry: CacheEntry) => boolean = () => true): Promise<KubeObject[]> =>
    (await scope.list(type)).filter(isWanted).map((entry) => {
      const { object } = entry;
      entries.set(keyOf(entry.namespace, `${object.kind}/${entry.name}`), entry);
      return object;
    });
  const workloads: KubeObject[][] = [];
  for (const { type } of WORKLOAD_TYPES) workloads.push(await read(type, hasNeeds));
  const items = takeInventory({
    claims: await read('persistentvolumeclaims'),
    records: await read(VOLUME_BACKUP_TYPE),
    volumes: await read('persistentvolumes'),
    workloads: workloads.flat(),
    // The user need not be able to list them.
    namespaces: (await scope.listLookup('namespaces')).map(({ object }) => object),
    policy,
  });
  const entryOf = ({ kind, namespace, objects }: InventoryItem): CacheEntry =>
    entries.get(keyOf(kind === 'ReleasedVolume' ? undefined : namespace, objects[0]!))!;
  return Array.from(Map.groupBy(items.filter(isProblem), entryOf), ([entry, own]) => [
    entry,
    findingOf(entry.object, own),
  ]);
}
