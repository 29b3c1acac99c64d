/** `troupe backup list` without a claim. */
import type { ClusterClient, ConnectOptions } from '../../../client/cluster-client.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { stdout } from '../../../server/process/terminal.js';
import { columnsOf } from '../../output/table.js';
import { describePolicy } from './describe-policy.js';
import { ignoreCodes, listItems } from './list-items.js';
import { cellsOf } from './list-snapshots.js';
import { readBackups, scopeOf } from './read-backups.js';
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

/** A user who may not list all namespaces gets that of the kubeconfig's context. */
export async function listClaims(client: ClusterClient, { namespace, output }: ListOptions): Promise<void> {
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
