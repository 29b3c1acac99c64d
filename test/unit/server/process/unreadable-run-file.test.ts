import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';

const NOBODY = 65_534;

function aDirectoryWithUnreadable(t: ExecutionContext, name: string): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-unreadable-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  chmodSync(directory, 0o777);
  writeFileSync(path.join(directory, name), '{}', { mode: 0 });
  return directory;
}

/** Returns what the function throws. Root may read any file, so a child process gives up that user first. */
function errorOf(module: string, name: string, argument: unknown): string {
  const script = `const { ${name} } = await import('${new URL(`../../../../server/${module}.js`, import.meta.url).href}');
    if (process.getuid() === 0) process.setuid(${NOBODY});
    try { await ${name}(${JSON.stringify(argument)}); } catch (error) { console.log(error.message); }`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  return stdout + stderr;
}

test('an unreadable run file does not count as a stopped cluster, and down keeps it', (t) => {
  const data = aDirectoryWithUnreadable(t, 'run.json');
  const refusal = /^no permission to read \S+run\.json: .* with sudo\n$/;
  t.regex(errorOf('process/run-file', 'runningCluster', data), refusal);
  t.regex(errorOf('lifecycle/down', 'down', { data, keepPods: true }), refusal);
  t.true(existsSync(path.join(data, 'run.json')));
});

test("a start after another user's names the cause and the fix", (t) => {
  const data = aDirectoryWithUnreadable(t, 'last-start.json');
  t.regex(errorOf('node/data-directory', 'assertStartable', data), /last-start\.json: if another user .* sudo\n$/);
});

test("down fails for a link into another user's directory", (t) => {
  const project = aDirectoryWithUnreadable(t, 'file');
  const [home, data] = [path.join(project, 'home'), path.join(project, '.troupe')];
  mkdirSync(home, { mode: 0 });
  symlinkSync(path.join(home, '.troupe'), data);
  for (const purge of [false, true])
    t.regex(errorOf('lifecycle/down', 'down', { data, purge, yes: true }), /another user's directory: .* with sudo\n$/);
  chmodSync(home, 0o700);
});
