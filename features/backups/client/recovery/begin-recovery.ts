/** What a recovery must do before the restored cluster starts. */
import type { LocalCluster } from '../../cluster/local-cluster.js';
import { isAdmittedWriter } from '../../host-path-admission.js';
import type { InventorySource } from '../../../../schemas/backups/inventory.js';
import { controllerOf, keyOf, keyOfObject, type KubeObject } from '../../../../schemas/meta/object.js';
import type { BackupItem } from '../target/backup-contents.js';
import { type Hold, Holds } from '../host-paths/holds.js';
import { hasData as hasFiles, planHolds } from '../host-paths/plan-holds.js';
import { describeUnused, findReasonToLeave } from '../host-paths/unused-host-paths.js';
import type { RecoveryJournal } from './recovery-journal.js';

interface RecoveryStart {
  readonly source: InventorySource;
  readonly items: readonly BackupItem[];
  /** The backed-up host paths that no workload mounts. */
  readonly unused: readonly BackupItem[];
  /** The nodes of a fleet whose place this machine takes. */
  readonly replaced: readonly string[];
  readonly workers: readonly string[];
  /** A simulated node is for drills, perhaps beside the original, whose host paths it must not touch. */
  readonly isSimulated: boolean;
}

/** A pod that is meant to keep running, and that nothing replaces. */
const isBarePod = (object: KubeObject): boolean =>
  object.kind === 'Pod' &&
  !controllerOf(object) &&
  !object.metadata.deletionTimestamp &&
  object['spec'].restartPolicy === 'Always';

function asSimulated(item: BackupItem): BackupItem {
  return item.kind === 'HostPath' && item.snapshot ? { ...item, flaw: 'a simulated node does not restore it' } : item;
}

function findHostPathUsers(items: readonly BackupItem[]): Record<string, string[]> {
  const onOneNode = items.filter(
    ({ kind, state, nodes }) => kind === 'HostPath' && !['Accepted', 'ReadOnly'].includes(state) && nodes?.length === 1,
  );
  const usersOf = ({ namespace, objects }: BackupItem): string[] => objects.map((object) => `${namespace}/${object}`);
  const byNode = Map.groupBy(onOneNode, ({ nodes }) => nodes![0]!);
  return Object.fromEntries(Array.from(byNode, ([node, own]) => [node, own.flatMap(usersOf)]));
}

/** Returns the unused host paths that the recovery handles like the others, and a line for each of the rest. */
function planUnused(
  cluster: LocalCluster,
  { items, unused, replaced }: RecoveryStart,
): { included: BackupItem[]; kept: Record<string, string> } {
  const isReplaced = (node: string): boolean => !cluster.fleet || replaced.includes(node);
  const facts = { items: [...items, ...unused], isReplaced, hasData: hasFiles };
  const included: BackupItem[] = [];
  const kept: Record<string, string> = {};
  for (const item of unused) {
    const { namespace, name: path } = item;
    const reason = findReasonToLeave(item, facts);
    if (reason === undefined) included.push(item);
    else
      kept[keyOf(namespace, path)] = describeUnused(
        item,
        item.flaw ?? reason,
        new Holds(cluster).commandFor({ namespace, path }),
      );
  }
  return { included, kept };
}

function withUse(hold: Hold, pods: readonly KubeObject[], unused: readonly BackupItem[]): Hold {
  const { namespace, path } = hold;
  return {
    ...hold,
    isAdmitted: pods.some((pod) => pod.metadata.namespace === namespace && isAdmittedWriter(pod, path)),
    isUnused: unused.some((item) => item.namespace === namespace && item.name === path),
  };
}

/** Holds the host paths, and returns what the journal needs for the later steps. */
export function beginRecovery(
  cluster: LocalCluster,
  start: RecoveryStart,
): Pick<RecoveryJournal, 'formerNodes' | 'flawed' | 'barePods' | 'hostPathUsers' | 'maybeMoved' | 'kept'> {
  const { source, workers, isSimulated } = start;
  const { included, kept } = planUnused(cluster, start);
  const items = [...start.items, ...included];
  const holds = new Holds(cluster);
  const pods = source.workloads.filter(({ kind }) => kind === 'Pod');
  const planned = isSimulated ? [] : planHolds({ items, volumes: source.volumes, workers, holds });
  holds.replaceAll(planned.map((hold) => withUse(hold, pods, included)));
  const nodes = [...pods.flatMap(({ spec }) => spec.nodeName ?? []), ...items.flatMap((item) => item.nodes ?? [])];
  const unbound = new Set(source.claims.filter(({ spec }) => !spec.volumeName).map(keyOfObject));
  const hasData = ({ kind, namespace, name }: BackupItem) => kind !== 'Claim' || !unbound.has(keyOf(namespace, name));
  return {
    formerNodes: cluster.fleet ? [] : [...new Set(nodes)],
    flawed: (isSimulated ? items.map(asSimulated) : items).filter((item) => item.flaw && hasData(item)),
    barePods: pods.filter(isBarePod),
    maybeMoved: items.flatMap(({ namespace, name, mayHaveMoved }) => (mayHaveMoved ? keyOf(namespace, name) : [])),
    hostPathUsers: workers.length > 0 ? findHostPathUsers(start.items) : {},
    kept,
  };
}
