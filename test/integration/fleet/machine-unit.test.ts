/** Installs the machine's unit in a private mount namespace, where scripts stand in for systemctl and journalctl. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { InstalledVersions } from '../../../fleet/versions/installed-versions.js';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const asRoot = isRoot ? test : test.skip;
const skipped = isRoot ? '' : ' (skipped: needs root)';

const UNIT = '/etc/systemd/system/troupe-machine.service';
/** The unit has restarted once more at the third query. */
const SYSTEMCTL = `#!/bin/sh
echo "$1" >> /run/calls
[ "$1" != show ] || printf 'NRestarts=%s\\nActiveState=active\\n' $(($(grep -c show /run/calls) / 3))`;
const JOURNALCTL = `#!/bin/sh
printf 'troupe: port 6444 is in use\\ntroupe-machine.service: Scheduled restart job\\n'`;

/** Runs `code` with the exports of `module` as `m`, and returns its output, the calls of systemctl and the unit. */
function runWithUnit(t: ExecutionContext, unit: string, module: string, code: string): string {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-unit-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const versions = new InstalledVersions(data);
  mkdirSync(versions.directoryOf('1-a'), { recursive: true });
  writeFileSync(path.join(versions.directoryOf('1-a'), 'flags.json'), '[]');
  versions.select('1-a');
  writeFileSync(path.join(data, 'systemctl'), SYSTEMCTL, { mode: 0o755 });
  writeFileSync(path.join(data, 'journalctl'), JOURNALCTL, { mode: 0o755 });
  const script = `const m = await import('${import.meta.resolve(module)}'), data = '${data}'; ${code}`;
  const shell = `
    mount -t tmpfs tmpfs /run; mkdir -p /run/systemd/system; touch /run/calls
    mount -t tmpfs tmpfs /etc; mkdir -p /etc/systemd/system; printf %s "$1" > ${UNIT}
    PATH=${data}:$PATH "$0" --input-type=module -e "$2"
    cat /run/calls ${UNIT}`;
  const args = ['--mount', 'sh', '-ec', shell, process.execPath, unit, script];
  const { stdout, stderr } = spawnSync('unshare', args, { encoding: 'utf8', env: { PATH: process.env['PATH'] } });
  return `${stderr}${stdout}`.replaceAll(data, '/data');
}

asRoot(`the unit of an earlier release is replaced once, with its arguments and without a restart${skipped}`, (t) => {
  const old =
    'ExecStart=/home/a/node --a=1 /home/a/build/bundle/main.js run --fleet /etc/f.json --runtime containerd\n';
  const update = (file: string): string => {
    const code = `for (const _ of [1, 2]) await m.updateMachineUnit('${file}', data);`;
    return runWithUnit(t, old, '../../../fleet/supervisor/machine-unit.js', code);
  };
  const updated = update('/etc/f.json');
  t.regex(updated, /^daemon-reload\n\[Unit\]/);
  t.true(
    updated.includes('\nExecStart=/bin/sh /data/programs/start.sh run --fleet /etc/f.json --runtime containerd\n'),
  );
  t.regex(updated, /^OOMPolicy=continue$/m);
  t.is(update('/etc/other.json'), old);
});

asRoot(`a unit that restarts is reported with its error${skipped}`, (t) => {
  const code = `const find = await m.startSupervisor(data, ['run']); for (const _ of [1, 2]) console.log(String(await find()));`;
  t.regex(
    runWithUnit(t, '', '../../../fleet/install/start-supervisor.js', code),
    /^undefined\ntroupe-machine\.service has exited: port 6444 is in use\ndaemon-reload\nenable\n/,
  );
});
