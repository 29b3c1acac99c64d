import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { machineUnit } from '../../../../fleet/supervisor/machine-unit.js';
import { InstalledVersions } from '../../../../fleet/versions/installed-versions.js';
import { installStartScript } from '../../../../fleet/versions/start-script.js';
import { root } from '../../../harness/source-rules.js';

function aDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-unit-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

test('the start script runs the selected version with its flags, also after the selection has changed', (t) => {
  const data = aDirectory(t);
  const versions = new InstalledVersions(data);
  for (const [name, flags] of Object.entries({ '1-a': ['--a=1', '--b'], '2-b': [] })) {
    mkdirSync(versions.directoryOf(name), { recursive: true });
    writeFileSync(path.join(versions.directoryOf(name), 'node'), '#!/bin/sh\nprintf "%s\\n" "$0" "$@"', {
      mode: 0o755,
    });
    writeFileSync(path.join(versions.directoryOf(name), 'flags.json'), JSON.stringify(flags));
  }
  versions.select('1-a');
  const [shell, script] = installStartScript(data);
  for (const name of ['1-a', '2-b']) {
    versions.select(name);
    const { stdout } = spawnSync(shell, [script, 'run', 'a b'], { encoding: 'utf8' });
    t.deepEqual(stdout.trim().split('\n'), [...versions.commandOf(name)!, 'run', 'a b']);
  }
});

test('no unit stops because the kernel has killed one of its child processes', (t) => {
  const directory = path.join(root, 'deploy', 'systemd');
  const files = readdirSync(directory).filter((name) => name.endsWith('.service'));
  const units = files.map((name) => readFileSync(path.join(directory, name), 'utf8'));
  for (const unit of [...units, machineUnit(['/bin/sh'], '/data')]) {
    t.regex(unit, /^OOMPolicy=continue$/m);
    t.regex(unit, /^OOMScoreAdjust=-\d+$/m);
  }
});

const hasSystemd = spawnSync('systemd-analyze', ['--version'], { stdio: 'ignore' }).status === 0;
const skipped = hasSystemd ? '' : ' (skipped: there is no systemd-analyze)';

(hasSystemd ? test : test.skip)(`systemd finds nothing wrong with the machine's unit${skipped}`, (t) => {
  const data = aDirectory(t);
  const file = path.join(data, 'troupe-machine.service');
  writeFileSync(file, machineUnit(['/bin/sh', `${data}/programs/start.sh`, 'run'], data));
  const { stdout, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', file], { encoding: 'utf8' });
  t.is(`${stdout}${stderr}`, '');
});
