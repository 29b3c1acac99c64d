/** The agent's memory, the pause and the speed with large volumes. Times are reported, not asserted. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { BackedUpNode } from './backed-up-node.js';
import { postgres, type Workload } from './workloads.js';

const FILES = 100_000;
const GROWTH_MB_MAX = 50;
const CHECKSUM = 'find . -type f ! -name sum | sort | xargs /usr/bin/cksum | md5sum';

const manyFiles: Workload = {
  name: 'files',
  run: `node -e 'for (let i = 0; i < ${FILES}; i++) {
      if (i < 100) fs.mkdirSync(String(i));
      fs.writeFileSync(i % 100 + "/" + i, require("crypto").randomBytes(50000));
    }'; ${CHECKSUM} > sum; sleep 86400`,
  count: 'wc -l < sum',
  verify: `${CHECKSUM} | cmp - sum; echo 1`,
};

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return (performance.now() - startedMs) / 1000;
}

/** Times a first backup and a verified restore, each beside plain restic on the same data, and judges the copy. */
async function compareWithRestic(context: PlatformContext, node: BackedUpNode, workload: Workload): Promise<void> {
  const compare = async (what: string, script: string, work: () => Promise<unknown>) => {
    const [alone, own] = [await secondsOf(() => node.withRestic('alone', script)), await secondsOf(work)];
    context.note(`${what}: ${own.toFixed(1)} s, restic alone ${alone.toFixed(1)} s, ratio ${(own / alone).toFixed(2)}`);
  };
  const [volume] = node.glob(`*_${workload.name}_*`);
  await compare('backup', `restic init; restic backup -q ${volume} || [ $? = 3 ]`, () => node.backUp());
  const { bytes, pauseMs } = await node.lastSnapshot(workload.name);
  context.note(`${Math.round(bytes / 1e6)} MB, paused for ${pauseMs} ms`);
  let copy = '';
  const restore = `restic restore -q latest --verify --target ${node.machine.directory}/alone`;
  await compare('restore', restore, async () => (copy = await node.restoreCopy(workload.name)));
  assert.equal(await node.findDamage(workload, copy, 1), undefined);
}

export async function checkManyFiles(context: PlatformContext): Promise<void> {
  const node = await BackedUpNode.start(context);
  await context.progress.step(`Writing ${FILES} files`, () => node.run(manyFiles));
  const status = `/proc/${node.machine.troupe.pid}/status`;
  const residentMb = () => (Number(/VmRSS:\s*(\d+)/.exec(readFileSync(status, 'utf8'))![1]) * 1024) / 1e6;
  const samples = [residentMb()];
  const sampler = setInterval(() => samples.push(residentMb()), 100);
  const readiness = () =>
    node.kubectl.ok("get nodes -o jsonpath={..conditions[?(@.type==\"Ready\")]['status','lastTransitionTime']}");
  const before = await readiness();
  await compareWithRestic(context, node, manyFiles).finally(() => clearInterval(sampler));
  const growthMb = Math.max(...samples) - samples[0]!;
  context.note(`Troupe's memory grew by ${growthMb.toFixed(1)} MB at most, from ${samples[0]!.toFixed(0)} MB`);
  assert.ok(growthMb < GROWTH_MB_MAX);
  assert.match(before, /^True \d/);
  assert.equal(await readiness(), before);
}

export async function checkLargeDatabase(context: PlatformContext): Promise<void> {
  const node = await BackedUpNode.start(context);
  const database = postgres(60);
  await context.progress.step('Filling the database', () => node.run(database));
  await compareWithRestic(context, node, database);
  for (let round = 0; round < 2; round++) {
    const seconds = await secondsOf(() => node.backUp());
    context.note(
      `next backup: ${seconds.toFixed(1)} s, paused for ${(await node.lastSnapshot(database.name)).pauseMs} ms`,
    );
  }
}
