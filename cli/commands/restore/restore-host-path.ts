/** `troupe restore --namespace --host-path`: restores one host path on this machine, while the cluster runs. */
import path from 'node:path';
import { findCluster } from '../../../client/find-cluster.js';
import { withClient } from '../../../client/with-client.js';
import { chooseSnapshot } from '../../../features/backups/client/host-paths/choose-snapshot.js';
import { findObstacle } from '../../../features/backups/client/host-paths/find-obstacle.js';
import type { LocalCluster } from '../../../features/backups/cluster/local-cluster.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { nameInAdvice } from '../../../schemas/text/advice-text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { machineName } from '../../../server/node/machine.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { openTarget, type TargetOptions } from '../../../features/backups/client/target/open-target.js';
import { findOwnCluster, toOwnCluster } from '../../cluster/own-cluster.js';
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
