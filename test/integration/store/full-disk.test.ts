/**
 * A data directory on a disk that another process fills. The disk is a small tmpfs that the test mounts and removes.
 */
import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, statfsSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { DiskSpace } from '../../../runtime/snapshots/disk-space.js';
import { STORE_LIMITS } from '../../../runtime/snapshots/store-limits.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { removeTroupe, type TroupeOptions, TroupeProcess } from '../../harness/cluster/troupe-process.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const MiB = 1_048_576;
const objectBytes = 400_000;
const objects = 40;
const check =
  process.getuid?.() === 0 ? test : (title: string) => test.skip(`${title} (only root may mount)`, () => {});

function aDisk(t: ExecutionContext, megabytes: number): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-full-disk-'));
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${megabytes}m`, 'tmpfs', folder]);
  t.teardown(() => {
    execFileSync('umount', [folder]);
    rmSync(folder, { recursive: true });
  });
  return folder;
}

function fill(file: string): void {
  const [fd, bytes] = [openSync(file, 'a'), Buffer.alloc(MiB)];
  try {
    for (;;) writeSync(fd, bytes);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  } finally {
    closeSync(fd);
  }
}

/** Shrinks the disk first, so that it needs no memory. */
function fillAtOnce(disk: string): void {
  const { blocks, bfree, bsize } = statfsSync(disk);
  execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + 8 * MiB}`, disk]);
  fill(path.join(disk, 'filler'));
}

const aConfigMap = (name: string, bytes: number): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { x: 'x'.repeat(bytes) } });

/** Retries until the response has this status, because free space is checked only once a second. */
const untilStatus = (status: number, ask: () => ReturnType<RawApi>) => until(ask, (answer) => answer.status === status);

/** Waits until the store has preallocated space beyond the end of its file, which happens within seconds of a start. */
async function untilReserved(api: RawApi, file: string): Promise<void> {
  for (let i = 0, end = Date.now() + deadlineFor(); ; i++) {
    const { blocks, size } = statSync(file);
    if (blocks * 512 - size > 40 * MiB) return;
    if (Date.now() > end) throw new Error('nothing is reserved');
    await api('POST', PATH, aConfigMap(`small-${i}`, 10));
    await pause(200);
  }
}

check('on a full disk all acknowledged writes survive, and deletions succeed and free space', async (t) => {
  t.timeout(deadlineFor(180_000));
  const disk = aDisk(t, 500);
  const data = path.join(disk, 'data');
  const started = async (options: TroupeOptions) => {
    const troupe = new TroupeProcess(options);
    t.teardown(() => removeTroupe(troupe));
    await troupe.ready();
    return { troupe, api: rawApi(troupe.kubeconfig) };
  };
  const { troupe, api } = await started({ data });
  for (let i = 0; i < objects; i++) t.is((await api('POST', PATH, aConfigMap(`big-${i}`, objectBytes))).status, 201);
  await untilReserved(api, path.join(data, 'store', 'data.mdb'));

  const filler = path.join(disk, 'filler');
  fill(filler);
  const refused = await untilStatus(503, () => api('POST', PATH, aConfigMap(`late-${Date.now()}`, 10)));
  t.regex(refused.body.message, /store is full/);
  for (let i = 0; i < objects / 2; i++) t.is((await api('DELETE', `${PATH}/big-${i}`)).status, 200, `big-${i}`);
  const left = await api('GET', `${PATH}?limit=500`);
  t.is(left.body.items.filter(({ metadata }: any) => metadata.name.startsWith('big-')).length, objects / 2);

  await troupe.stop('SIGKILL');
  const again = await new TroupeProcess({ data }).ended();
  t.is(again.code, 1);
  t.regex(again.output, /^troupe: the disk of \S+store has \d+ MB free, but starting requires \d+ MB: [^\n]+\n$/);

  rmSync(filler);
  const restarted = await started({ data });
  for (let i = 0; i < objects; i++) {
    const { status, body } = await restarted.api('GET', `${PATH}/big-${i}`);
    t.is(status, i < objects / 2 ? 404 : 200, `big-${i}`);
    if (status === 200) t.is(body.data.x.length, objectBytes);
  }
  t.is((await restarted.api('POST', PATH, aConfigMap('after', 10))).status, 201);
});

check('the server survives a large disk that fills in an instant', async (t) => {
  t.timeout(deadlineFor(180_000));
  const disk = aDisk(t, 20_000);
  const data = path.join(disk, 'data');
  const troupe = new TroupeProcess({ data });
  t.teardown(() => removeTroupe(troupe));
  await troupe.ready();
  const api = rawApi(troupe.kubeconfig);
  await untilReserved(api, path.join(data, 'store', 'data.mdb'));
  t.is((await api('POST', PATH, aConfigMap('first', 10))).status, 201);
  fillAtOnce(disk);
  let count = 0;
  await untilStatus(503, () => api('POST', PATH, aConfigMap(`late-${count++}`, objectBytes)));
  t.is((await api('DELETE', `${PATH}/first`)).status, 200);
});

check('a store without a reserve notices a full disk before its next write or trim', async (t) => {
  const disk = aDisk(t, 500);
  const file = path.join(disk, 'data.mdb');
  writeFileSync(file, '');
  const tree = { treeBranchPageCount: 0, treeLeafPageCount: 0, overflowPages: 0 };
  const db = { getStats: () => ({ ...tree, free: tree, pageSize: 4_096, lastPageNumber: 1 }) };
  const space = new DiskSpace(file, db as never, new ManualClock());
  const put = { write: { kind: 'put', bytes: Buffer.alloc(10) }, expected: 0 };
  const isRefused = () => space.createSpaceCheck(STORE_LIMITS)(put as never);
  t.deepEqual([isRefused(), space.canTrim()], [false, true]);
  fillAtOnce(disk);
  t.deepEqual([isRefused(), space.canTrim()], [true, false]);
});
