/** Mistakes on the command line with which a check would test nothing, or something else than was meant. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { root } from '../../harness/source-rules.js';

/** Returns the exit code and the output of a program below test/. */
function run(directory: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): string {
  const program = path.join(root, 'build', 'test', directory, 'main.js');
  const options = { cwd: root, env, encoding: 'utf8', timeout: deadlineFor() } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], options);
  return `${status} ${stdout}${stderr}`;
}

test('an option that npm has taken as its own is refused, not ignored', (t) => {
  t.regex(run('checks/runner', ['--list', 'mutations'], { npm_config_short: 'true' }), /^1 troupe: npm took --short/);
});

test('the operators check fails for a directory without manifests', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-manifests-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  t.regex(run('integration/clients/operators', [directory]), /^1 FAIL .*there is no manifest/s);
});

test('a mistyped number of faults is refused', (t) => {
  t.regex(
    run('checks/faults/chaos', ['kills'], { TROUPE_CHAOS_COUNT: '1O' }),
    /^1 .*TROUPE_CHAOS_COUNT must be a positive number/s,
  );
});
