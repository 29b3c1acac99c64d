import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { onDirectoryDeleted } from '../../../../server/lifecycle/deleted-directory.js';
import { removeRunFile, runFileIn, writeRunFile } from '../../../../server/process/run-file.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function createCluster(data: string): void {
  mkdirSync(data);
  writeFileSync(path.join(data, 'cluster-id'), 'id\n');
}

function aRunningCluster(t: ExecutionContext): string {
  const parent = mkdtempSync(path.join(tmpdir(), 'troupe-deleted-'));
  t.teardown(() => rmSync(parent, { recursive: true }));
  const data = path.join(parent, 'data');
  createCluster(data);
  writeRunFile(data, { url: '', runtime: 'simulated' });
  return data;
}

async function isNoticed(t: ExecutionContext, change: (data: string) => void): Promise<boolean> {
  const [data, clock] = [aRunningCluster(t), new ManualClock()];
  let calls = 0;
  onDirectoryDeleted(data, clock, () => calls++);
  change(data);
  await clock.advance(1_000);
  return calls > 0;
}

test('a cluster notices that its directory was deleted, even if a new one has taken its place', async (t) => {
  t.true(await isNoticed(t, (data) => rmSync(data, { recursive: true })));
  t.true(
    await isNoticed(t, (data) => {
      rmSync(data, { recursive: true });
      createCluster(data);
    }),
  );
});

test('neither a move nor the loss of one file counts as a deletion', async (t) => {
  t.false(await isNoticed(t, (data) => renameSync(data, `${data}.moved`)));
  for (const name of ['run.json', 'cluster-id']) t.false(await isNoticed(t, (data) => rmSync(path.join(data, name))));
});

test("a process removes its own run file and a stale one, but not another running process's", async (t) => {
  const data = aRunningCluster(t);
  removeRunFile(data);
  t.false(existsSync(runFileIn(data)));
  const module = new URL('../../../../server/process/run-file.js', import.meta.url);
  const script = `(await import('${module.href}')).writeRunFile(${JSON.stringify(data)}, {});
    console.log('ready');
    process.stdin.resume();`;
  const other = spawn(process.execPath, ['--input-type=module', '-e', script, path.join(data, 'cluster-id')]);
  t.teardown(() => void other.kill());
  await once(other.stdout, 'data');
  removeRunFile(data);
  t.true(existsSync(runFileIn(data)));
  other.stdin.end();
  await once(other, 'exit');
  removeRunFile(data);
  t.false(existsSync(runFileIn(data)));
});
