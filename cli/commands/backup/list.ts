/** `troupe backup list`. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import type { VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../output/table.js';
import { withClient } from '../addon/addon-client.js';
import { ignoreCodes, listItems } from './list-items.js';
import { parseClaim } from './parse-claim.js';
import { type Backups, readBackups, scopeOf } from './read-backups.js';
import { findUnclaimedStorage, type UnclaimedStorage } from './unclaimed-storage.js';

interface ListOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly output?: string;
}

const KINDS_WITH_STORAGE = {
  '/api/v1': ['PersistentVolume', 'Pod'],
  '/apis/apps/v1': ['Deployment', 'ReplicaSet', 'StatefulSet', 'DaemonSet'],
  '/apis/batch/v1': ['CronJob', 'Job'],
};

export const listBackups = (claim: string | undefined, options: ListOptions): Promise<void> =>
  withClient(options, (client) =>
    claim === undefined ? listClaims(client, options) : listSnapshots(client, claim, options),
  );

/** A user who may not list all namespaces gets that of the kubeconfig's context. */
async function listClaims(client: ClusterClient, { namespace, output }: ListOptions): Promise<void> {
  const backups = await readBackups(client, namespace).catch(namespace === undefined ? ignoreCodes(403) : undefined);
  if (!backups) return listClaims(client, { namespace: client.namespace || 'default', output });
  const { policy, claims } = backups;
  const notCovered = await readUnclaimedStorage(client, namespace);
  if (output)
    return stdout.json({ policy: policy && { spec: policy.spec, status: policy.status }, items: claims, notCovered });
  const rows = claims.map((one) => [
    `${one.namespace}/${one.claim}`,
    one.state,
    ...cellsOf(one.last),
    one.message ?? '',
  ]);
  const head = ['CLAIM', 'STATUS', 'LAST SUCCESS', 'METHOD', 'PAUSE', 'SIZE', 'NOTE'];
  stdout.lines([...describePolicy(policy), ...(rows.length > 0 ? columnsOf([head, ...rows]) : ['No claims found.'])]);
  if (notCovered.length === 0) return;
  const others = notCovered.map((one) => [one.namespace ?? '-', one.object, one.message]);
  stdout.lines(['', ...columnsOf([['NAMESPACE', 'OBJECT', 'NOT COVERED'], ...others])]);
}

async function listSnapshots(client: ClusterClient, key: string, options: ListOptions): Promise<void> {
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

function cellsOf(snapshot: VolumeSnapshot | undefined): string[] {
  if (!snapshot) return ['never', '-', '-', '-'];
  const { time, method, pauseMs, bytes } = snapshot;
  return [time, method, pauseMs === undefined ? '-' : `${Math.round(pauseMs)} ms`, formatBytes(bytes)];
}

function describePolicy(policy: Backups['policy']): string[] {
  if (policy === undefined) return [];
  if (policy === null) return [`Backups are not enabled: see \`${followUpLine('backup', ['enable', '--help'])}\`.`, ''];
  const { spec, status: { lastSuccessTime = 'never', failure } = {} } = policy;
  const schedule = spec.suspend
    ? `suspended until \`${followUpLine('backup', ['resume'])}\``
    : `${spec.schedule} (${spec.timeZone ?? 'UTC'})`;
  const rows = [
    ['Target:', spec.target],
    ['Schedule:', schedule],
    ['Last complete:', lastSuccessTime],
  ];
  if (failure) rows.push(['Failed:', `${failure.time}: ${failure.message}`]);
  return [...columnsOf(rows), ''];
}

async function readUnclaimedStorage(client: ClusterClient, namespace: string | undefined): Promise<UnclaimedStorage[]> {
  const read = async (root: string, kind: string): Promise<KubeObject[]> => {
    const path = `${root}${kind === 'PersistentVolume' ? '' : scopeOf(namespace)}/${kind.toLowerCase()}s`;
    const items = await listItems<KubeObject>(client, path).catch(ignoreCodes(403));
    return items?.map((item) => ({ ...item, kind })) ?? [];
  };
  const lists = Object.entries(KINDS_WITH_STORAGE).flatMap(([root, kinds]) => kinds.map((kind) => read(root, kind)));
  return findUnclaimedStorage((await Promise.all(lists)).flat()).filter(
    (one) => (namespace ?? one.namespace) === one.namespace,
  );
}
