/** The inventory as a BackupRun sees it, and the host paths that it may read. */
import { hostPathUidOf } from '../../../schemas/backups/host-paths.js';
import { type InventoryItem, takeInventory } from '../../../schemas/backups/inventory.js';
import { BACKUP_METHOD } from '../../../schemas/backups/volume-backup.js';
import { hostPathMethodOf, hostPathsOf, isTopWorkload } from '../../../schemas/backups/workload-needs.js';
import { StatusError } from '../../../schemas/errors.js';
import { keyOf, keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';
import { findAccessRefusal } from '../host-path-admission.js';
import { policyOf, repositoryOf, siteLimitOf } from './backup-target.js';
import { type BackupWork, itemsOf } from './backup-views.js';
import type { CoveredData, Omission } from './claim-coverage.js';

interface RunInventory {
  /** Everything but claims. */
  readonly items: readonly InventoryItem[];
  readonly workloads: readonly KubeObject[];
}

export async function readInventory({ views, client }: BackupWork): Promise<RunInventory> {
  const workloads = views.workloads.flatMap(itemsOf);
  for (const summary of itemsOf(views.pods)) {
    // A summary lacks the mounts. Those of a controller's pod are in the controller's template.
    const pod = isTopWorkload(summary) ? (await client.read('pods', keyOfObject(summary)))?.object : summary;
    if (pod) workloads.push(pod);
  }
  const [records, volumes, namespaces] = [itemsOf(views.records), itemsOf(views.volumes), itemsOf(views.namespaces)];
  const items = takeInventory({ claims: [], records, volumes, workloads, namespaces, policy: policyOf(views) });
  return { items, workloads };
}

/** `item` is a host path that backups include. */
export async function coverageOfHostPath(
  work: BackupWork,
  { workloads }: RunInventory,
  item: InventoryItem,
): Promise<CoveredData | Omission> {
  const { namespace, name: hostPath, record, objects, nodes: [node, ...others] = [] } = item;
  if (node === undefined) return { result: 'Skipped', message: 'no pod has mounted it yet' };
  if (others.length > 0) return { result: 'NotCovered', message: 'several nodes each have their own' };
  const claimUid = hostPathUidOf(hostPath, node);
  const site = siteLimitOf(work.views, node);
  if (site?.exclude) return { result: 'Skipped', message: `the site ${site.name} is excluded`, claimUid };
  const own = workloads.filter(({ metadata }) => metadata.namespace === namespace);
  const workload = own.find(({ kind, metadata }) => `${kind}/${metadata.name}` === objects[0])!;
  const isMounted = own.some(
    (one) => one.kind === 'Pod' && one['spec'].nodeName === node && hostPathsOf(one).includes(hostPath),
  );
  const refusal = isMounted ? undefined : await findRefusal(work, workload, hostPath, node);
  if (refusal) return { result: 'NotCovered', message: `no pod may mount it on node ${node}: ${refusal}`, claimUid };
  const method = hostPathMethodOf(workload);
  if (method !== 'Pause' && method !== 'Live')
    return { result: 'Failed', message: `${BACKUP_METHOD} on ${objects[0]} must be Pause, Live or Skip`, claimUid };
  const key = keyOf(namespace, record!);
  return { key, claimUid, method, node, hostPath, repository: repositoryOf(key, hostPath, node) };
}

/** For a path that no pod mounts on the node. */
async function findRefusal(
  { views, client }: BackupWork,
  workload: KubeObject,
  path: string,
  nodeName: string,
): Promise<string | undefined> {
  const node = views.nodes.get(nodeName);
  if (!node) return 'the node does not exist';
  return findAccessRefusal(workload, { path, isWrite: false, node }, async (pod) => {
    try {
      return (await client.create('pods', pod, { dryRun: true })).stored.object;
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      return error.message;
    }
  });
}
