/** A fleet moves a type to a second Redis server, and its backup restores that type on a machine without the server. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, runOn } from '../../../harness/lab/machine-commands.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { cutPower, runClient, type Scenario, sees, simulated, write } from '../../../harness/lab/scenario.js';

const file = 'var/lib/cluster.backup';

/** Uses the settings, certificate and users of the machine's own Redis, with another port and directory. */
const startSecondRedis = `
own=$(dirname "$(find /var/lib/troupe-machine -name redis.conf)")
mkdir /var/lib/second && cd /var/lib/second && cp "$own/users.acl" .
redis-server "$own/redis.conf" --bind 127.0.0.1 --tls-port 7379 --dir "$PWD" --aclfile "$PWD/users.acl" \\
  --daemonize yes --pidfile "$PWD/pid" --logfile "$PWD/log"`;

export const storeServers: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  await mustRunOn(m1, 'init', ...simulated);
  await sees(m1, ['m1 control']);
  await write(m1, 'before');
  shell(m1, startSecondRedis);
  await eventually(async () => void (await mustRunOn(m1, 'store', 'add', 'second', 'rediss://127.0.0.1:7379')));
  await progress.step('move', () => mustRunOn(m1, 'store', 'move', 'configmaps', '--to', 'second'));
  await write(m1, 'after');
  await progress.step('backup', () => mustRunOn(m1, 'backup', `/${file}`));
  copyFileSync(m1.fileIn(file), m2.fileIn(file));
  assert.match(await mustRunOn(m1, 'status'), /Losing m1 is unsafe: it runs the store server second/);
  shell(m1, 'kill -9 $(cat /var/lib/second/pid)');
  assert.match((await runOn(m1, 'doctor')).stdout, /^bad .*the store server second does not respond/m);
  cutPower(m1);

  await progress.step('restore on another machine', () => mustRunOn(m2, 'restore', `/${file}`, ...simulated));
  await sees(m2, ['m2 control']);
  assert.match(await runClient(m2, 'get', 'configmaps', '-o', 'name'), /configmap\/after\nconfigmap\/before/);
  assert.doesNotMatch(await mustRunOn(m2, 'store', 'list'), /second/);
};
