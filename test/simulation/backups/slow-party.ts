/** A team whose claims hang, or whose node does, and the check that the others' backups go on. */
import type { ObjectsSnapshot } from '../../../schemas/backups/backup-policy.js';
import type { VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import { API, type BackupRig, CLAIMS, podSpecOf } from './backup-rig.js';

export const TEAM = 'team';
export const POLICY = `${API}/backuppolicies/default`;
/** Far less than a dump may take, and enough for a run to start beside two others and to save the cluster. */
const DELAY_MAX_MS = 600_000;

/** Creates the namespace, and on each node a pod with a claim that is named after the node. */
export async function addTeam(rig: BackupRig, nodes: readonly string[], namespace = TEAM): Promise<void> {
  await rig.write('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
  for (const name of nodes) {
    await rig.createClaim(name, {}, namespace);
    const spec = { ...podSpecOf([name]), nodeSelector: { 'kubernetes.io/hostname': name } };
    await rig.write('POST', `/api/v1/namespaces/${namespace}/pods`, { metadata: { name }, spec });
  }
  const runs = (name: string): boolean => rig.get('pods', `${namespace}/${name}`)?.['status'].phase === 'Running';
  await rig.until("the team's pods run", () => nodes.every(runs));
}

export const clusterSnapshots = (rig: BackupRig): ObjectsSnapshot[] =>
  rig.own('backuppolicies', 'default')!['status'].snapshots;

/** Waits until a restore of the whole cluster would bring back snapshots of the database that do not exist yet. */
export async function awaitFreshBackup(rig: BackupRig): Promise<void> {
  const { bucket } = rig.nodes;
  const known = new Set(bucket.keys());
  const isFresh = (claim: string): boolean => {
    const newest = clusterSnapshots(rig).findLast(({ namespace }) => namespace === undefined)!;
    const id = bucket.get(newest.id)?.lastSnapshots?.[`default/${claim}`];
    return id !== undefined && !known.has(id);
  };
  await rig.until('no namespace or node holds up the backups of others', () => CLAIMS.every(isFresh), DELAY_MAX_MS);
}

/** Each listed snapshot of the cluster names the volumes' snapshots that its restore uses. */
export function checkRestorable(rig: BackupRig): void {
  const { bucket } = rig.nodes;
  for (const { id, tag } of clusterSnapshots(rig))
    for (const [claim, needed] of Object.entries(bucket.get(id)?.lastSnapshots ?? {}))
      if (!bucket.has(needed))
        rig.cluster.world.broken("a snapshot of the cluster keeps its volumes' snapshots", `${tag} lacks ${claim}`);
}

export async function checkSlowParty(rig: BackupRig, party: 'namespace' | 'node'): Promise<void> {
  const { world } = rig.cluster;
  const teamNodes = party === 'namespace' ? [...rig.nodes.disks.keys()] : rig.otherNodes().slice(0, 1);
  await addTeam(rig, teamNodes);
  await rig.write('PATCH', POLICY, { spec: { nodesAtOnce: 1 } });
  await (await rig.request('BackupRun', {}, TEAM)).ended();
  rig.nodes.hangs = (node, { kind, repository }) =>
    party === 'node' ? kind === 'snapshot' && node === teamNodes[0] : repository.startsWith(`volumes/${TEAM}/`);
  const ofTeam = await rig.request('BackupRun', {}, TEAM);
  await rig.until("the team's backup hangs", () => rig.nodes.hanging > 0);
  const ofCluster = await rig.request('BackupRun', { allNamespaces: true }, 'kube-system');
  await awaitFreshBackup(rig);
  await rig.write('PATCH', POLICY, { spec: { schedule: '@every 1m' } });
  await awaitFreshBackup(rig);
  await rig.write('PATCH', POLICY, { spec: { schedule: '0 3 * * *' } });
  for (const run of [ofTeam, ofCluster])
    if (run.read()!['status'].phase !== 'Running') world.broken('a run lasts as long as its slowest claim', party);
  rig.nodes.hangs = undefined;
  for (const run of [ofTeam, ofCluster]) {
    const { phase, message } = await run.ended();
    if (phase !== 'Complete') world.broken('a slow claim is backed up in the end', message);
  }
  await rig.until('all runs end', () => rig.runs().every(({ status }) => status?.completionTime));
  checkRestorable(rig);
  for (const name of teamNodes) {
    const snapshots: VolumeSnapshot[] = rig.own('volumebackups', `${TEAM}/${name}`)!['status'].snapshots;
    const [last, newest] = [snapshots.at(-1)!, clusterSnapshots(rig).at(-1)!];
    if (rig.nodes.bucket.get(newest.id)!.lastSnapshots![`${TEAM}/${name}`] !== last.id)
      world.broken("the cluster's newest snapshot has the newest catalogs", name);
  }
}
