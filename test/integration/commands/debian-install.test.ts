/** The policy-rc.d that stops Debian packages from starting their services must be removed after the installation. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';

test('Ctrl-C during an installation terminates the process and removes policy-rc.d', (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-policy-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'policy-rc.d');
  const script = `
    import { readFileSync, writeSync } from 'node:fs';
    import { setTimeout as pause } from 'node:timers/promises';
    const { withoutServices } = await import(process.argv[1]);
    await withoutServices(() => {
      writeSync(1, readFileSync('${file}'));
      process.kill(process.pid, 'SIGINT');
      return pause(60_000);
    }, '${file}');`;
  const words = ['--input-type=module', '-e', script, import.meta.resolve('../../../server/process/debian-install.js')];
  const { signal, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  t.regex(stdout, /exit 101/);
  t.is(signal, 'SIGINT');
  t.false(existsSync(file));
});
