/** `troupe restore --namespace --host-path`: restores one host path on this machine, while the cluster runs. */
import { statSync } from 'node:fs';
import path from 'node:path';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import type { LocalCluster } from '../../../features/backups/cluster/local-cluster.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { isOfMachine, isWithin, overlaps, recordNameOf } from '../../../schemas/backups/host-paths.js';
import { findSnapshot, type VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { outsideMountsOf } from '../../../schemas/backups/workload-needs.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { nameInAdvice } from '../../../schemas/text/advice-text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { machineName } from '../../../server/node/machine.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { withClient } from '../addon/addon-client.js';
import { listItems } from '../../../features/backups/client/cluster/list-items.js';
import {
  backupsOfNamespace,
  type OpenTarget,
  openTarget,
  recordsIn,
  type TargetOptions,
} from '../../../features/backups/client/target/open-target.js';
import { findOwnCluster, toOwnCluster } from '../../cluster/own-cluster.js';
import { readBackups } from '../../../features/backups/client/cluster/read-backups.js';
import { findOwnNodeName } from '../../cluster/own-node.js';
import { Holds } from '../../../features/backups/client/host-paths/holds.js';
import {
  describeChanged,
  type HostPathOptions,
  HostPathRestorer,
} from '../../../features/backups/client/host-paths/host-path-restorer.js';
import { findWriteRefusal } from '../../../features/backups/client/host-paths/write-refusal.js';

interface OneHostPathOptions extends TargetOptions, HostPathOptions {
  readonly namespace: string;
  readonly hostPath: string;
  readonly fleet: string;
  readonly asIs?: boolean;
  readonly dryRun?: boolean;
}

export async function restoreHostPath(options: OneHostPathOptions): Promise<void> {
  const place = { namespace: options.namespace, path: path.resolve(options.hostPath) };
  const cluster = findLocalCluster(options);
  const holds = cluster && new Holds(cluster);
  const before = holds?.list().find((one) => one.namespace === place.namespace && one.path === place.path);
  if (options.asIs) {
    if (!before)
      throw new Error(`no restore holds ${place.path} in namespace ${place.namespace}: check the path, and --data`);
    if (!options.dryRun) holds!.release(place);
    const result = `The pods that mount ${place.path} now start with whatever it has.`;
    return void stdout.line(options.dryRun ? 'No changes were made (--dry-run).' : result);
  }
  await withClient(options, async (client) => {
    const target = await openTarget(options);
    const snapshot = await chooseSnapshot(client, target, place.path, options);
    const own = await findLocalNode(options);
    const obstacle =
      (await findObstacle(client, place.path, snapshot.node, own)) ??
      (await findWriteRefusal(client, { ...place, node: snapshot.node === own ? own : undefined }));
    if (obstacle) throw new Error(`cannot restore ${place.path}: ${obstacle}`);
    stderr.line(`The backup of ${place.path} from ${snapshot.time} has ${formatBytes(snapshot.bytes)}.`);
    if (options.dryRun) return void stderr.line('No changes were made (--dry-run).');
    const message = `The restore of ${nameInAdvice(place.path)} has not finished. Repeat it, or start anyway with ${holds?.commandFor(place, '--as-is')}.`;
    if (!before) holds?.put({ ...place, message });
    const result = await new HostPathRestorer(target, options, cluster?.data).restore(place.path, snapshot);
    if (result.kind === 'restored' || !before) holds?.release(place);
    if (result.kind === 'kept')
      throw new Error(
        `nothing was changed, because in ${place.path}, ${describeChanged(result.changed)}: add --overwrite to move its files aside`,
      );
    stdout.line(`Restored ${place.path} as of ${snapshot.time}.`);
  });
}

/** A copy of a kubeconfig does not lead to its cluster's directory. A worker has none. */
export function findLocalCluster(
  options: Pick<OneHostPathOptions, 'fleet' | 'data' | 'kubeconfig'>,
): LocalCluster | undefined {
  const found = findCluster(options);
  try {
    return (found && toOwnCluster(found)) ?? findOwnCluster(options);
  } catch {
    return undefined;
  }
}

/** The name of this machine's node, if it is one. */
export async function findLocalNode(options: Parameters<typeof findLocalCluster>[0]): Promise<string> {
  const [cluster, fleet] = [findLocalCluster(options), new FleetDirectory(options.fleet)];
  if (cluster) return findOwnNodeName(cluster);
  return fleet.exists ? fleet.read().machine : machineName();
}

/** Says why a path that was backed up on `node` cannot be restored on the node `own` now. */
export async function findObstacle(
  client: ClusterClient,
  hostPath: string,
  node: string,
  own: string,
): Promise<string | undefined> {
  const nodes = (await listItems<KubeObject>(client, '/api/v1/nodes')).map(({ metadata }) => metadata.name);
  if (node !== own && nodes.includes(node))
    return `it belongs to node ${node}, so run this command on that machine, with an administrator's --kubeconfig`;
  if (!nodes.includes(own)) return `this machine (${own}) is not a node of the cluster, so run this command on one`;
  const pods = (await listItems<Pod>(client, `/api/v1/pods?fieldSelector=spec.nodeName%3D${own}`)).filter(hasStarted);
  const writer = pods.find((pod) => hostMountsOf(pod).some((one) => !one.isReadOnly && overlaps(one.name, hostPath)));
  if (writer) return describeUser(writer, 'writes to it');
  const reader = pods.find((pod) => hostMountsOf(pod).some((one) => isMovedAside(one.name, hostPath)));
  return reader && describeUser(reader, 'would keep reading the replaced files');
}

/** A mount follows what a restore moves aside, which is a file itself, or the entries of a directory. */
function isMovedAside(mounted: string, hostPath: string): boolean {
  if (mounted !== hostPath) return isWithin(hostPath, mounted);
  return statSync(hostPath, { throwIfNoEntry: false })?.isDirectory() !== true;
}

const hostMountsOf = ({ spec }: Pod): ReturnType<typeof outsideMountsOf> =>
  outsideMountsOf(spec).filter(({ kind, name }) => kind === 'HostPath' && !isOfMachine(name) && name !== '/');

const describeUser = ({ metadata: { namespace, name } }: Pod, use: string): string =>
  `pod ${namespace}/${name} ${use}, so stop that first, for example with \`troupe stack stop\``;

const hasStarted = ({ status }: Pod): boolean =>
  status?.phase === 'Running' || (status?.initContainerStatuses ?? []).some(({ state }) => state?.running);

/** The target also has the catalogs that a deleted namespace took with it. */
async function chooseSnapshot(
  client: ClusterClient,
  target: OpenTarget,
  hostPath: string,
  { namespace, at, snapshot }: OneHostPathOptions,
): Promise<VolumeSnapshot> {
  const record = recordNameOf(hostPath);
  const choose = (snapshots: readonly VolumeSnapshot[] = []) =>
    findSnapshot(
      snapshots.filter((one) => one.hostPath === hostPath && one.targetId === target.id),
      at === undefined ? undefined : parseTime(at),
    );
  const listed = choose((await readBackups(client, namespace)).claims.find(({ claim }) => claim === record)?.snapshots);
  if (listed && snapshot === undefined) return listed;
  for await (const { objects } of backupsOfNamespace(target, namespace, { snapshot })) {
    const found = choose(recordsIn(objects).get(record)?.snapshots);
    if (found) return found;
  }
  throw new Error(
    `${hostPath} has no backup in namespace ${namespace}${at ? ` from ${at} or earlier` : ''}: see \`troupe backup list\``,
  );
}
