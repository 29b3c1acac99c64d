/** The steps of a transfer, on real directories and with the agent's real volumes. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { type KnownPod, LocalTransferDisk } from '../../../../../features/backups/node/local-transfer-disk.js';
import { type TransferDisk, TransferSteps } from '../../../../../features/backups/node/transfer-steps.js';
import { performRootTask, type RootWork } from '../../../../../node-agent/root-work/root-tasks.js';
import { DiskVolumes } from '../../../../../node-agent/volumes/disk-volumes.js';
import type { VolumeSources } from '../../../../../node-agent/volumes/pod-volumes.js';
import {
  DIRECTORY_NODES,
  DIRECTORY_PROVISIONER,
  LAST_TRANSFER,
} from '../../../../../schemas/kinds/storage/directory-volumes.js';
import { PROVISIONED_BY } from '../../../../../schemas/kinds/storage/volume-annotations.js';
import type { RepositoryAccess } from '../../../../../schemas/messages/backup-jobs.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { asRoot as rootTest } from '../../../../harness/skip-if.js';

const step = { namespace: 'shop', namespaceUid: 'n', claim: 'db', volume: 'pvc-1', transfer: 't1' };
const [install, end] = [
  { ...step, snapshotId: 'new' },
  { ...step, hasMoved: false },
];
const contentOf = (directory: string): string => readFileSync(join(directory, 'file'), 'utf8');

const aPod = (uid: string, more: object = {}) =>
  ({
    metadata: { uid, name: uid, namespace: 'shop' },
    spec: {
      nodeName: 'here',
      containers: [{ name: 'c', volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'db' } }],
      ...more,
    },
  }) as Pod;

async function aNode(t: ExecutionContext, asRoot: RootWork = performRootTask) {
  const data = mkdtempSync(join(tmpdir(), 'troupe-transfer-'));
  t.teardown(() => performRootTask({ kind: 'remove', path: data }));
  const clock = new ManualClock();
  const volumes = new DiskVolumes({
    root: join(data, 'pods'),
    clock,
    asRoot,
    allocatable: () => ({ cpuMillis: 1, memoryBytes: 1 }),
  });
  const live = await volumes.createDirectory(step);
  writeFileSync(join(live, 'file'), 'old');
  const workers: KnownPod[] = [];
  const disk = new LocalTransferDisk(volumes.builtIn, () => workers);
  const steps = new TransferSteps(disk, clock);
  const names = () => readdirSync(disk.pathOf('.'));
  const fetch = (id = 'new', using = steps) =>
    using.fetch({ ...step, snapshot: { id, access: {} as RepositoryAccess } }, async (name) => {
      mkdirSync(disk.pathOf(`${name}/data`), { recursive: true });
      writeFileSync(disk.pathOf(`${name}/data/file`), id);
      if (id === 'partial') throw new Error('interrupted');
      return `${name}/data`;
    });
  const mount = async (pod: Pod, path = live, more: object = {}): Promise<string> => {
    const annotations = { [PROVISIONED_BY]: DIRECTORY_PROVISIONER, [DIRECTORY_NODES]: 'here', ...more };
    const volume = {
      metadata: { name: step.volume, annotations },
      spec: { local: { path }, claimRef: { namespace: 'shop', name: 'db' } },
    };
    return (await volumes.prepare(pod, { volume: async () => volume } as unknown as VolumeSources)).get('v')!;
  };
  const recover = async () => {
    for (const name of names()) await steps.recover(name);
  };
  const trashed = () =>
    names()
      .filter((name) => name.startsWith('.deleted-'))
      .map((name) => contentOf(disk.pathOf(name)));
  return { data, clock, volumes, live, workers, disk, steps, names, fetch, mount, recover, trashed };
}

/** Refuses all changes after the first `count`. */
const crashing = (disk: TransferDisk, count: number): TransferDisk =>
  new Proxy(disk, {
    get: (_, key: keyof TransferDisk) =>
      ['write', 'rename', 'remove', 'trash'].includes(key) && count-- <= 0
        ? () => Promise.reject(new Error('crash'))
        : disk[key].bind(disk),
  });

test('promise 5: a pod never sees a partly restored volume, and the replaced data can be undeleted', async (t) => {
  const { steps, fetch, mount, volumes, workers } = await aNode(t);
  await fetch();
  t.is(contentOf(await mount(aPod('a'))), 'old');
  await t.throwsAsync(steps.install(install), { message: /not held/ });
  t.deepEqual(await steps.hold(step), { isIdle: false, pods: ['a'] });
  await t.throwsAsync(steps.install(install), { message: /still uses/ });
  await volumes.remove('a');
  await t.throwsAsync(steps.install({ ...step, snapshotId: 'other' }), { message: /incomplete/ });
  await t.throwsAsync(fetch('partial'));
  await t.throwsAsync(steps.install(install), { message: /incomplete/ });
  await fetch();
  await steps.install(install);
  await fetch('late');
  await steps.install({ ...step, snapshotId: 'late' });
  await t.throwsAsync(mount(aPod('b')), { message: /is held/ });
  let woken: Promise<string> | undefined;
  workers.push({ uid: 'b', pod: aPod('b'), stopped: false, configChanged: () => void (woken = mount(aPod('b'))) });
  await steps.end(end);
  t.is(contentOf(await woken!), 'new');
  const trash = await volumes.trash.open();
  t.not(trash.list()[0]!.volume, step.volume);
  t.is(contentOf(await trash.undelete(trash.list()[0]!)), 'old');
});

test('a volume that arrives keeps the copy that the node had out of the trash, whenever the agent crashes', async (t) => {
  for (let count = 0, hasCrashed = true; hasCrashed; count++) {
    const { disk, clock, steps, fetch, live, recover, trashed, volumes } = await aNode(t);
    const arrive = (using: TransferSteps) => using.install({ ...install, isArriving: true });
    await fetch();
    await steps.hold(step);
    hasCrashed = await arrive(new TransferSteps(crashing(disk, count), clock)).then(
      () => false,
      () => true,
    );
    await recover();
    await arrive(steps);
    await steps.end(end);
    const others = volumes.trash.listOutside().filter(({ volume }) => volume !== step.volume);
    t.deepEqual([contentOf(live), trashed()], ['new', []]);
    t.deepEqual(
      others.map((one) => [one.claim, contentOf(disk.pathOf(disk.nameOf(one)))]),
      [['db', 'old']],
    );
  }
});

for (const next of ['restart', 'retry', 'end'])
  test(`after a crash at any change, the next ${next} leaves a whole volume and the old data`, async (t) => {
    for (let count = 0, hasCrashed = true; hasCrashed; count++) {
      const { disk, clock, steps, fetch, live, recover, trashed, names } = await aNode(t);
      let isInstalled = false;
      const restore = async (using: TransferSteps) => {
        if (!isInstalled) {
          await fetch('new', using);
          await using.hold(step);
          await using.install(install);
        }
        isInstalled = true;
        await using.end(end);
      };
      hasCrashed = await restore(new TransferSteps(crashing(disk, count), clock)).then(
        () => false,
        () => true,
      );
      await (next === 'restart' ? recover() : next === 'retry' ? restore(steps) : steps.end(end));
      t.regex([contentOf(live), ...trashed()].join(), next === 'retry' ? /^new,old$/ : /^(new,)?old$/);
      if (next !== 'restart') t.notRegex(names().join(), /\.(hold|fetched|replaced|transfer)-/);
    }
  });

test('after its end, the late steps of a transfer change nothing, also after a restart', async (t) => {
  const { steps, disk, clock, fetch, live } = await aNode(t);
  await steps.end(end);
  const restarted = new TransferSteps(disk, clock);
  for (const late of [() => restarted.hold(step), () => fetch('new', restarted), () => restarted.install(install)])
    await t.throwsAsync(late, { message: /has already ended/ });
  await restarted.hold({ ...step, transfer: 't2' });
  await restarted.end({ ...step, hasMoved: true });
  t.deepEqual([contentOf(live), disk.read('.hold-pvc-1')], ['old', 't2']);
});

test('a moved volume is in the trash, and not even a stopped pod can mount it again', async (t) => {
  const { steps, mount, workers, trashed } = await aNode(t);
  await mount(aPod('a'));
  workers.push({ uid: 'a', pod: aPod('a'), stopped: true, configChanged() {} });
  t.true((await steps.hold(step)).isIdle);
  await t.throwsAsync(mount(aPod('a')), { message: /is held/ });
  await steps.end({ ...step, hasMoved: true });
  for (const uid of ['a', 'b']) await t.throwsAsync(mount(aPod(uid)), { message: /does not exist/ });
  t.deepEqual(trashed(), ['old']);
});

test('a volume is not idle while a pod is being set up', async (t) => {
  const [begun, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const { steps, mount } = await aNode(t, () => {
    begun.resolve();
    return finish.promise;
  });
  const mounted = mount(aPod('a', { securityContext: { fsGroup: 5 } }));
  await begun.promise;
  t.deepEqual((await steps.hold(step)).pods, ['a']);
  finish.resolve();
  await mounted;
});

rootTest("a volume is not idle while a stopped pod's subPath is mounted", async (t) => {
  const { steps, mount, volumes, workers } = await aNode(t);
  await mount(aPod('a'));
  await volumes.subPath(aPod('a'), 'v', 'part');
  workers.push({ uid: 'a', pod: aPod('a'), stopped: true, configChanged() {} });
  t.false((await steps.hold(step)).isIdle);
  await volumes.release('a');
  t.true((await steps.hold(step)).isIdle);
});

test('errors name the file of a forgotten hold, and an abandoned download is discarded', async (t) => {
  const { steps, mount, fetch, disk, clock, recover, names, volumes } = await aNode(t);
  await fetch();
  await steps.hold(step);
  const namesFile = { message: (text: string) => text.includes(`delete ${disk.pathOf('.hold-pvc-1')} `) };
  await t.throwsAsync(steps.hold({ ...step, transfer: 't2' }), namesFile);
  await t.throwsAsync(mount(aPod('a')), namesFile);
  await t.throwsAsync((await volumes.trash.open()).purge({ ...step, isUnknown: true }), namesFile);
  rmSync(disk.pathOf('.hold-pvc-1'));
  t.is(contentOf(await mount(aPod('a'))), 'old');
  clock.jump(8 * 24 * 3_600_000);
  await recover();
  t.deepEqual(names(), ['shop_db_pvc-1']);
});

test('a built-in volume is mounted from the current data directory, or not at all', async (t) => {
  const [original, copy] = [await aNode(t), await aNode(t)];
  await original.mount(aPod('copied'));
  cpSync(join(original.data, 'pods'), join(copy.data, 'pods'), { recursive: true });
  for (const uid of ['copied', 'new']) t.is(await copy.mount(aPod(uid), original.live), copy.live);
  t.is(await copy.mount(aPod('static'), original.live, { [PROVISIONED_BY]: 'other' }), original.live);
  rmSync(copy.live, { recursive: true });
  await t.throwsAsync(copy.mount(aPod('later'), original.live), { message: /does not exist/ });
  t.false(existsSync(copy.live));
});

test('a node does not mount its old copy of a volume that was restored elsewhere', async (t) => {
  const { mount, live } = await aNode(t);
  await t.throwsAsync(mount(aPod('a'), live, { [LAST_TRANSFER]: 't', [DIRECTORY_NODES]: 'there' }), {
    message: /has moved to node there/,
  });
});
