import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { ProcessLauncher } from '../../../../fleet/supervisor/launcher.js';

function aLauncher(t: ExecutionContext, log: (line: string) => void = () => {}) {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-launcher-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return { directory, launcher: new ProcessLauncher(directory, log, () => {}) };
}

const onLinux = process.platform === 'linux' ? test : test.skip;

onLinux('a process gets its OOM score, and a locale that every machine has', async (t) => {
  const { directory, launcher } = aLauncher(t);
  const script = 'until [ -e go ]; do sleep 0.05; done; echo "$LC_ALL $(cat /proc/$$/oom_score_adj)" > seen';
  const spec = { name: 'server', command: 'sh', args: ['-c', script], files: {} };
  const { exited } = launcher.start({ ...spec, environment: { LC_ALL: 'xx_YY.UTF-8' }, oomScore: 1_000 });
  launcher.writeFiles({ ...spec, files: { go: '' } });
  await exited;
  t.is(readFileSync(path.join(directory, 'server', 'seen'), 'utf8'), 'C 1000\n');
});

test('only changed files are written again, so that a restart needs no free space', (t) => {
  const { directory, launcher } = aLauncher(t);
  const write = (changed: string): void =>
    launcher.writeFiles({ name: 'server', command: 'sh', args: [], files: { same: 'a', changed } });
  const inode = (): number => statSync(path.join(directory, 'server', 'same')).ino;
  write('b');
  const before = inode();
  write('c');
  t.is(inode(), before);
  t.is(readFileSync(path.join(directory, 'server', 'changed'), 'utf8'), 'c');
});
