/** A cluster whose only control machine is lost goes on elsewhere, from a backup that was made while it ran. */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, statSync, truncateSync } from 'node:fs';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import { okIn, tokenIn, typedIn } from '../harness/machine-commands.js';
import { ask, cutPower, sees, simulated, type Story, write } from './scenario.js';

const file = 'var/lib/cluster.backup';

export const backups: Story = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const token = tokenIn(await okIn(m1, 'init', ...simulated));
  await okIn(m2, 'join', token, ...simulated);
  await sees(m1, ['m1 control', 'm2 pods']);
  await write(m1, 'before');
  await progress.step('backup', () => okIn(m1, 'backup', `/${file}`));
  assert.equal(statSync(m1.fileIn(file)).mode & 0o777, 0o600);
  await write(m1, 'after');
  copyFileSync(m1.fileIn(file), m3.fileIn(file));
  cutPower(m1);

  copyFileSync(m3.fileIn(file), m3.fileIn(`${file}.cut`));
  truncateSync(m3.fileIn(`${file}.cut`), 5_000);
  assert.match(
    (await typedIn(m3, 'restore', `/${file}.cut`, ...simulated)).stderr,
    /is truncated: it has \d+ of \d+ bytes/,
  );
  assert.equal(existsSync(m3.fileIn('etc/troupe')), false);

  const printed = await progress.step('restore on another machine', () =>
    okIn(m3, 'restore', `/${file}`, ...simulated),
  );
  await okIn(m2, 'join', tokenIn(printed));
  await sees(m3, ['m3 control', 'm2 pods']);
  const names = await ask(m3, 'get', 'configmaps', '-o', 'name');
  assert.match(names, /configmap\/before/);
  assert.doesNotMatch(names, /configmap\/after/);
};
