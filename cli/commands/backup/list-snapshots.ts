/** `troupe backup list NAMESPACE/CLAIM`. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import type { VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../output/table.js';
import { parseClaim } from './parse-claim.js';
import { readBackups } from './read-backups.js';

export interface ListOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly output?: string;
}

export async function listSnapshots(client: ClusterClient, key: string, options: ListOptions): Promise<void> {
  const { namespace, name } = parseClaim(key);
  if ((options.namespace ?? namespace) !== namespace)
    throw new Error(`${key} is not in that namespace: omit --namespace`);
  const found = (await readBackups(client, namespace)).claims.find(({ claim }) => claim === name);
  if (!found) throw new Error(`claim ${key} does not exist, and has no snapshots`);
  if (options.output) return stdout.json(found);
  if (found.message) stdout.line(`${found.state}: ${found.message}`);
  const rows = found.snapshots.map((one) => [...cellsOf(one), one.node, one.repository, one.id.slice(0, 8)]);
  if (rows.length > 0)
    stdout.lines(columnsOf([['TIME', 'METHOD', 'PAUSE', 'SIZE', 'NODE', 'REPOSITORY', 'ID'], ...rows]));
}

export function cellsOf(snapshot: VolumeSnapshot | undefined): string[] {
  if (!snapshot) return ['never', '-', '-', '-'];
  const { time, method, pauseMs, bytes } = snapshot;
  return [time, method, pauseMs === undefined ? '-' : `${Math.round(pauseMs)} ms`, formatBytes(bytes)];
}
