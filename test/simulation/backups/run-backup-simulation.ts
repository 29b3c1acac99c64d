/** Simulates backups, restores and moves of a busy database, while agents, the target and the control plane fail. */
import type { Snapshot } from '../../../schemas/backups/backup-policy.js';
import { comparePositions } from '../../../schemas/backups/snapshot-order.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { BackupRig, CLAIMS } from './backup-rig.js';
import { checkRestorable, checkSlowParty } from './slow-party.js';
import { VolumeAudit } from './volume-audit.js';

const ROUNDS = 8;
const ACTIONS = ['backup', 'move', 'restore', 'restore elsewhere'] as const;
/** Longer than a request is late, or an agent is down. */
const SETTLE_MS = 100_000;

export const runBackupSimulation = (seed: number): Promise<SeedReport> => runStory(seed, story);

async function story(cluster: Cluster, count: (fault: string) => void): Promise<void> {
  const { world } = cluster;
  const [rig, random] = [new BackupRig(cluster, count), world.random('story')];
  await rig.start(random.pick(['Deployment', 'StatefulSet'] as const));
  const audit = new VolumeAudit(rig);
  const begin = (action: (typeof ACTIONS)[number]) => {
    // Runs of these two kinds do not wait for each other.
    if (action === 'backup' && random.chance(0.5))
      return rig.request('BackupRun', { allNamespaces: true }, 'kube-system');
    if (action === 'backup') return rig.request('BackupRun', {});
    const node = action === 'restore' ? undefined : random.pick(rig.otherNodes());
    const claims = (action === 'move' ? ['data'] : CLAIMS).map((name) => ({ name }));
    return rig.request('VolumeTransfer', { action: action === 'move' ? 'Move' : 'Restore', claims, node });
  };
  const databaseWrites = () => {
    const before = audit.writes;
    return rig.until('the database runs again', () => audit.writes > before);
  };
  rig.nodes.roughness = random.pick([0.5, 1, 2]);
  cluster.faults.isStorm = random.chance(0.5);
  for (let round = 0; round < ROUNDS; round++) {
    const action = random.pick([...ACTIONS, 'move'] as const);
    const request = await begin(action);
    await rig.client.sleep(random.between(1, 20_000));
    const rival = random.chance(0.3) ? await begin(random.pick([...ACTIONS, action])) : undefined;
    if (random.chance(0.2)) await request.cancel();
    const phase = (await request.ended())?.phase ?? 'Cancelled';
    count(`${action} ${phase}`);
    checkCatalogs(rig, action === 'backup' && phase === 'Complete' ? request.read()!.metadata.uid : undefined);
    await rival?.ended();
    checkRestorable(rig);
    await databaseWrites();
  }
  [rig.nodes.roughness, cluster.faults.isStorm] = [0, false];
  cluster.disarm();
  await rig.client.sleep(SETTLE_MS);
  for (const action of ACTIONS) {
    const { phase, message } = await (await begin(action)).ended();
    if (phase !== 'Complete') world.broken('the next run succeeds', `${action}: ${message}`);
    checkCatalogs(rig);
    await databaseWrites();
  }
  const left = [...rig.nodes.disks.values()].flatMap(({ entries }) =>
    [...entries.keys()].filter((name) => name !== '.ended-transfers'),
  );
  if (left.length !== CLAIMS.length) world.broken('a transfer leaves nothing behind', left.join());
  await checkSlowParty(rig, random.pick(['namespace', 'node'] as const));
  checkOrder(rig);
  await checkTakeover(rig, random.between(0, 20_000));
}

/** The bucket has the snapshots in the order in which they were stored. */
function checkOrder({ cluster: { world }, nodes, own }: BackupRig): void {
  if (own('backuppolicies', 'default')!['status'].takenOver) world.broken('the only cluster keeps its target', '');
  const entries = [...nodes.bucket.values()].flatMap(({ entry }) => entry ?? []);
  for (const [i, { tag, position }] of entries.slice(1).entries())
    if (tag !== entries[i]!.tag && comparePositions(position, entries[i]!.position) <= 0)
      world.broken('a later run has a later position', JSON.stringify(entries));
}

/** The takeover may come in the middle of a run, which can still finish its step. */
async function checkTakeover(rig: BackupRig, delayMs: number): Promise<void> {
  const running = await rig.request('BackupRun', {});
  await rig.client.sleep(delayMs);
  rig.takeOver();
  await running.ended();
  const before = [...rig.nodes.bucket.keys()].join();
  await (await rig.request('BackupRun', {})).ended();
  if ([...rig.nodes.bucket.keys()].join() !== before || !rig.own('backuppolicies', 'default')!['status'].takenOver)
    rig.cluster.world.broken('a replaced cluster writes nothing, and says so', before);
}

function checkCatalogs({ cluster: { world }, nodes, recordOf }: BackupRig, completeRun?: string): void {
  for (const claim of CLAIMS) {
    const snapshots: Snapshot[] = recordOf(claim).snapshots;
    if (snapshots.some(({ id }) => !nodes.bucket.has(id))) world.broken('a listed snapshot exists', claim);
    if (completeRun && !snapshots.some(({ tag }) => tag === completeRun))
      world.broken('a complete run has every claim', claim);
  }
}
