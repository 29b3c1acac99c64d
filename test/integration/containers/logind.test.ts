/** How systemd's commands are called, tested with stubs in their place. */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { Logind } from '../../../node-agent/housekeeping/logind.js';

test.serial('a shutdown is signalled while the inhibitor lock is held, and the lock can be released', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-logind-'));
  const before = process.env['PATH'];
  t.teardown(() => {
    process.env['PATH'] = before;
    rmSync(folder, { recursive: true });
  });
  const file = (name: string) => join(folder, name);
  const program = (name: string, script: string) => {
    writeFileSync(file(name), `#!/bin/sh\n${script}\n`);
    chmodSync(file(name), 0o755);
  };
  program('systemctl', `echo "$@" > ${file('reloaded')}`);
  program('systemd-inhibit', `echo "$@" > ${file('held')}; shift 4; "$@"; rm ${file('held')}`);
  program(
    'busctl',
    `[ "$1" = get-property ] && { echo 't 5000000'; exit; }
    echo '  MESSAGE "b" {'; echo '          BOOLEAN false;'; until [ -e ${file('down')} ]; do sleep 0.05; done
    echo '          BOOLEAN true;'; exec sleep 100`,
  );
  process.env['PATH'] = `${folder}:${before}`;
  const settings = file('logind.conf.d');
  const logind = new Logind(settings);
  await logind.allow(5);
  t.false(existsSync(settings), 'no file is written for a delay that logind already allows');
  await logind.allow(30);
  t.regex(readFileSync(join(settings, '99-troupe.conf'), 'utf8'), /^\[Login\]\nInhibitDelayMaxSec=30$/m);
  t.regex(readFileSync(file('reloaded'), 'utf8'), /HUP systemd-logind/);

  const lock = logind.acquire();
  const pause = () => new Promise((resolve) => setTimeout(resolve, 20));
  while (!existsSync(file('held')) || readFileSync(file('held')).length === 0) await pause();
  t.regex(readFileSync(file('held'), 'utf8'), /--what=shutdown --mode=delay/);
  writeFileSync(file('down'), '');
  await lock.started;
  t.true(existsSync(file('held')));
  lock.release();
  while (existsSync(file('held'))) await pause();

  program('systemd-inhibit', 'echo "Failed to inhibit" >&2; exit 1');
  await t.throwsAsync(logind.acquire().started, { message: 'Failed to inhibit' });
});
