/** The three methods and their failures, on one kind of machine. */
import assert from 'node:assert/strict';
import { chmodSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BACKUP_COMMAND } from '../../../../../schemas/backups/volume-backup.js';
import { waitFor } from '../../../../harness/deadlines.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { BackedUpNode } from './backed-up-node.js';
import type { MachineKind } from './machines.js';
import { mapped } from './workloads.js';

export async function checkEachMethod(context: PlatformContext, kind: MachineKind): Promise<void> {
  const node = await BackedUpNode.start(context, kind);
  const step = (title: string, work: (node: BackedUpNode) => Promise<void>) =>
    context.progress.step(title, () => work(node));
  const livenessProbe = { exec: { command: ['/bin/true'] }, periodSeconds: 1, timeoutSeconds: 60, failureThreshold: 1 };
  await node.run(mapped, { livenessProbe });
  await step('promise 1: a paused writer restores correctly', async () =>
    assert.deepEqual(await node.roundTrip([mapped]), []),
  );
  context.note(
    `paused for ${(await node.lastSnapshot('mapped')).pauseMs} ms through ${freezerOf(node, await uidOf(node))}`,
  );
  await step('promise 2: the agent thaws at its start', thawsAtStart);
  await step('Live tolerates files that vanish', toleratesVanishing);
  await step('Command stores a whole dump or nothing', storesWholeDumps);
  assert.equal((await node.kubectl.get('pod mapped')).status.phase, 'Running');
  assert.deepEqual(node.glob('.staging-*'), []);
}

const uidOf = (node: BackedUpNode): Promise<string> => node.kubectl.ok('get pod mapped -o jsonpath={.metadata.uid}');

/** The pod's control file in the hierarchy that Troupe uses, as a path outside its mount namespace. */
function freezerOf({ machine }: BackedUpNode, uid: string): string {
  const isV1 = readFileSync(`/proc/${machine.troupe.pid}/mounts`, 'utf8').includes('/sys/fs/cgroup/freezer');
  return globSync(`/sys/fs/cgroup/{,*/}troupe/besteffort/pod${uid}/${isV1 ? 'freezer.state' : 'cgroup.freeze'}`)[0]!;
}

/** Recreates what an agent leaves that dies together with its freezer. */
async function thawsAtStart(node: BackedUpNode): Promise<void> {
  const uid = await uidOf(node);
  const control = freezerOf(node, uid);
  const thawed = readFileSync(control, 'utf8');
  const staging = path.join(node.glob('*_mapped_*')[0]!, '../.staging-1');
  try {
    await node.machine.troupe.crash(async () => {
      mkdirSync(staging);
      chmodSync(staging, 0o777);
      writeFileSync(`${staging}/.frozen`, `/troupe/besteffort/pod${uid}`);
      writeFileSync(control, control.endsWith('.state') ? 'FROZEN' : '1');
    });
    await waitFor(() => readFileSync(control, 'utf8') === thawed && node.glob('.staging-*').length === 0);
  } finally {
    writeFileSync(control, thawed);
  }
}

async function toleratesVanishing(node: BackedUpNode): Promise<void> {
  await node.setMethod('mapped', 'Live');
  const churn = node.exec(
    'mapped',
    `perl -e 'until (-e "/tmp/stop") { $n = int rand 500; rmdir $n or mkdir $n; unlink "f$n" or open F, ">f$n" }'`,
  );
  await Promise.all([churn, node.backUp().then(() => node.exec('mapped', 'touch /tmp/stop'))]);
  assert.doesNotMatch(node.machine.troupe.log(), /through a local copy/);
}

async function storesWholeDumps(node: BackedUpNode): Promise<void> {
  const start = async (command: string) => {
    await node.kubectl.ok(['annotate', '--overwrite', 'pod', 'mapped', `${BACKUP_COMMAND}=${command}`]);
    return node.create('BackupRun');
  };
  await node.setMethod('mapped', 'Command');
  const { repository } = await node.lastSnapshot('mapped');
  const countSnapshots = async () =>
    Number(await node.withRestic(repository, 'restic list --no-lock snapshots | wc -l'));
  const before = await countSnapshots();
  assert.match((await node.resultOf(await start('seq 99999; echo refused >&2; exit 3'))).message!, /code 3: refused/);
  // The first run hangs halfway. The controller repeats the job after the crash.
  const request = await start('seq 1500000; if mkdir /data/begun; then sleep 9999; fi; seq 1500001 3000000');
  await waitFor(() => node.glob('*_mapped_*/begun').length > 0);
  await node.machine.troupe.crash();
  await node.complete(request);
  assert.equal(await countSnapshots(), before + 1);
  const sums = await node.withRestic(repository, 'restic dump --no-lock latest dump | cksum; seq 3000000 | cksum');
  assert.match(sums, /^(.+\n)\1$/);
}
