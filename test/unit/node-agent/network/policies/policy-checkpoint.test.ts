import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import {
  type PolicyCheckpoint,
  PolicyCheckpointFile,
  restoreItems,
} from '../../../../../node-agent/network/policies/policy-checkpoint.js';
import { temporaryName } from '../../../../../runtime/process/atomic-file.js';
import { silentLogger } from '../../../../../runtime/process/logger.js';

const keys = [
  'on',
  'pods_a 10.0.0.2',
  'pods_a fd00::2',
  'ends_b 10.0.0.2 TCP 80',
  'pods_a 10.0.0.3',
  'pods_a 10.0.1.9',
];
const checkpoint: PolicyCheckpoint = {
  items: keys.map((key) => [key, true]),
  held: [
    { uid: 'friend', address: '10.0.0.2' },
    { uid: 'friend', address: 'fd00::2' },
  ],
};

async function openFile(t: ExecutionContext) {
  const directory = await mkdtemp(join(tmpdir(), 'troupe-checkpoint-'));
  t.teardown(() => rm(directory, { recursive: true }));
  const path = join(directory, 'policies.json');
  const reported: string[] = [];
  return { path, reported, file: new PolicyCheckpointFile(path, silentLogger, (file) => reported.push(file)) };
}

test('a checkpoint is read back, and any other content counts as damaged', async (t) => {
  const { path, file, reported } = await openFile(t);
  t.is(await file.load(), 'missing');
  await file.save(checkpoint);
  t.deepEqual(await file.load(), checkpoint);
  const text = await readFile(path, 'utf8');
  for (const damaged of ['', 'null', '{}', '[]', text.slice(0, -9), text.replace('10.0.1.9', '10.0.1.8')]) {
    await writeFile(path, damaged);
    t.is(await file.load(), 'damaged', damaged);
    t.deepEqual(reported.splice(0), [path]);
  }
});

test('a checkpoint that cannot be updated is deleted', async (t) => {
  const { path, file } = await openFile(t);
  await file.save({ items: [], held: [] });
  await mkdir(temporaryName(path));
  await file.save(checkpoint);
  t.is(await file.load(), 'missing');
});

test('a restored peer follows its pod to a new IP, and never matches a pod that reuses the old IP', (t) => {
  const held = [
    { uid: 'stranger', address: '10.0.0.2' },
    { uid: 'another', address: '10.0.0.3' },
    { uid: 'friend', address: '10.0.0.4' },
    { uid: 'friend', address: 'fd00::4' },
  ];
  const local = ['on', 'pods_a 10.0.0.4', 'pods_a fd00::4', 'ends_b 10.0.0.4 TCP 80'];
  t.deepEqual([...restoreItems(checkpoint, held, () => false).keys()], local);
  t.deepEqual([...restoreItems(checkpoint, held, () => true).keys()], [...local, 'pods_a 10.0.1.9']);
});
