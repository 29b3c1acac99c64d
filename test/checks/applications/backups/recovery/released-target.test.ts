/** The targets of released versions restore, and backups continue in them. `record/recorders.ts` has their history. */
import { rmSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import { ClaimWithPod } from '../../../../harness/releases/claim-with-pod.js';
import type { ReleaseMachine } from '../../../../harness/releases/release-machine.js';
import { replay } from '../../../../harness/releases/replay.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';

interface TargetList {
  readonly cluster: readonly { readonly id: string }[];
  readonly claims: readonly { namespace: string; claim: string; snapshots: readonly { id: string }[] }[];
}

const RECOVERY = '--recovery-file /var/lib/shop.recovery';
/** The content of each claim's snapshots, the oldest first. */
const RECORDED: Readonly<Record<string, readonly string[]>> = {
  'fair/db': ['fair 1', 'fair 2'],
  'shop/db': ['db 1', 'db 2', 'db 3'],
  'shop/uploads': ['uploads 1', 'uploads 2'],
  'team/db': ['team 1', 'team 2', 'team 2', 'team 4'],
};

const listTarget = async (machine: ReleaseMachine): Promise<TargetList> =>
  JSON.parse(await machine.troupe(`backup list ${RECOVERY} -o json`)) as TargetList;

async function readSnapshot(machine: ReleaseMachine, claim: string, ...flags: readonly string[]): Promise<string> {
  const archive = await machine.troupe(`backup dump ${claim} ${RECOVERY}`, ...flags);
  return /\0([a-z]+ \d)\n/.exec(archive)?.[1] ?? 'nothing';
}

async function readAllSnapshots(machine: ReleaseMachine): Promise<Record<string, string[]>> {
  const contents: Record<string, string[]> = {};
  for (const { namespace, claim, snapshots } of (await listTarget(machine)).claims) {
    const key = `${namespace}/${claim}`;
    contents[key] = [];
    for (const { id } of snapshots) contents[key].push(await readSnapshot(machine, key, '--snapshot', id));
  }
  return contents;
}

const idsOf = (claims: TargetList['claims']): string[] =>
  claims.flatMap(({ snapshots }) => snapshots.map(({ id }) => id));

/** The team's claim has the most snapshots, so its oldest may expire. */
async function assertBackupsContinue(t: ExecutionContext, cluster: ReleaseMachine): Promise<void> {
  const before = (await listTarget(cluster)).claims.filter(({ namespace }) => namespace !== 'team');
  await new ClaimWithPod(cluster, 'shop', 'db').write('db 5');
  await cluster.troupe('backup now');
  t.is(await readSnapshot(cluster, 'shop/db'), 'db 5');
  t.is(before.length, 3);
  const kept = new Set(idsOf((await listTarget(cluster)).claims));
  t.deepEqual(
    idsOf(before).filter((id) => !kept.has(id)),
    [],
  );
  await cluster.troupe(`backup verify ${RECOVERY}`);

  await cluster.troupe(`restore ${RECOVERY} --namespace fair --yes`);
  t.is(await new ClaimWithPod(cluster, 'fair', 'db').read(), 'fair 2');
}

replay('target', 'the recovery file alone lists and restores everything, and backups continue', async (t, machine) => {
  await provideRestic();
  rmSync(machine.lab.fileIn('var/lib/troupe'), { recursive: true });
  t.is((await listTarget(machine)).cluster.length, 4);
  t.deepEqual(await readAllSnapshots(machine), RECORDED);

  await machine.troupe(`restore ${RECOVERY} --data /var/lib/restored`);
  const cluster = machine.clientOf('/var/lib/restored');
  t.is(await new ClaimWithPod(cluster, 'shop', 'db').read(), 'db 3');
  t.is(await new ClaimWithPod(cluster, 'team', 'db').read(), 'team 4');
  await cluster.troupe('backup resume --data /var/lib/restored');
  await assertBackupsContinue(t, cluster);
});

replay('target', 'an upgraded cluster continues its backups, and keeps the earlier ones', async (t, machine) => {
  await provideRestic();
  await assertBackupsContinue(t, await machine.up('troupe', '--runtime docker'));
});
