/** Compares the trash, on a real directory, with a model under seeded sequences of operations. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { performRootTask } from '../../../../node-agent/root-work/root-tasks.js';
import { VolumeDirectories } from '../../../../node-agent/volumes/volume-directories.js';
import { VolumeTrash } from '../../../../node-agent/volumes/volume-trash.js';
import { SeededRandom } from '../../../../server/process/seeded-random.js';
import type { DeletedClaim } from '../../../../schemas/messages/deleted-volumes.js';
import { testSeed } from '../../../harness/test-size.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SEEDS = 10;
const STEPS = 150;
const FILES = ['rows', '.journal'];
const NOT_FOUND = /has no deleted volume/;

async function run(seed: number, root: string): Promise<void> {
  const random = new SeededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)]!;
  const time = { wallMs: 0, runMs: 0, startedMs: 0 };
  const clock = { now: () => time.wallMs, monotonic: () => time.runMs - time.startedMs, after: () => assert.fail() };
  const namespaces = ['shop', 'blog'].map((namespace) => ({ namespace, namespaceUid: namespace }));
  /** The running time at each deletion. */
  const deleted = new Map<DeletedClaim, number>();
  /** The path of each volume that came back. */
  const undeleted = new Map<DeletedClaim, string>();
  let trash = await VolumeTrash.open(root, performRootTask, clock);

  const isYoung = (claim: DeletedClaim) => time.runMs - deleted.get(claim)! < DAY_MS;
  const isListed = (claim: DeletedClaim) => trash.list().some(({ volume }) => volume === claim.volume);
  const sweep = () => trash.sweep(({ volume }) => assert.fail(`${volume} was erased early`));
  const operations: Record<string, (step: number) => unknown> = {
    async delete(step) {
      const claim = { ...pick(namespaces), claim: pick(['db', 'files']), volume: `pvc-${step}` };
      const path = await new VolumeDirectories(root, performRootTask).create(claim);
      for (const file of FILES) writeFileSync(join(path, file), claim.volume + file);
      await trash.add(claim);
      deleted.set(claim, time.runMs);
    },
    async undelete() {
      if (deleted.size === 0) return;
      const claim = pick([...deleted.keys()].slice(-4));
      const wanted = { ...claim, ...pick([claim, ...namespaces]) };
      if (wanted.namespaceUid !== claim.namespaceUid)
        return assert.rejects(trash.undelete(wanted), NOT_FOUND, `${claim.volume} went to another namespace`);
      if (isListed(claim)) undeleted.set(claim, await trash.undelete(wanted));
      else await assert.rejects(trash.undelete(wanted), NOT_FOUND);
      deleted.delete(claim);
    },
    async restart() {
      time.startedMs = time.runMs;
      trash = await VolumeTrash.open(root, performRootTask, clock);
    },
    wait() {
      const ms = pick([1, HOUR_MS, 6 * HOUR_MS, DAY_MS - 1]);
      time.runMs += ms;
      time.wallMs += ms;
    },
    jumpClock: () => (time.wallMs += pick([-400, -1, 1, 400]) * DAY_MS),
    recreateNamespace: (step) => (pick(namespaces).namespaceUid = `uid-${step}`),
    sweep,
  };
  const check = (when: string) => {
    for (const claim of deleted.keys()) assert(!isYoung(claim) || isListed(claim), `${when} lost ${claim.volume}`);
    for (const [{ volume }, path] of undeleted)
      for (const file of FILES) assert.equal(readFileSync(join(path, file), 'utf8'), volume + file);
  };

  for (let step = 0; step < STEPS; step++) {
    const [name, operation] = pick(Object.entries(operations));
    await operation(step);
    check(`step ${step} (${name})`);
  }
  time.runMs += DAY_MS;
  await sweep();
  check('the last sweep');
  assert.deepEqual(trash.list(), []);
  assert(undeleted.size > 0, 'the sequence undeleted nothing');
}

for (let seed = testSeed; seed < testSeed + SEEDS; seed++)
  test(`a deleted volume comes back whole for 24 hours, and only to its namespace (seed ${seed})`, async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'troupe-trash-model-'));
    t.teardown(() => rmSync(parent, { recursive: true }));
    await t.notThrowsAsync(run(seed, join(parent, 'volumes')));
  });
