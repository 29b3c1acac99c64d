/** After its only control-plane node is lost, a cluster is restored on another machine from an online backup. */
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, statSync, truncateSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { runClient, cutPower, sees, simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

const file = 'var/lib/cluster.backup';

export const backups: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const token = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  await mustRunOn(m2, 'join', token, ...simulated);
  await sees(m1, ['m1 control', 'm2 pods']);
  await write(m1, 'before');
  await progress.step('backup', () => mustRunOn(m1, 'backup', `/${file}`));
  assert.equal(statSync(m1.fileIn(file)).mode & 0o777, 0o600);
  await write(m1, 'after');
  copyFileSync(m1.fileIn(file), m3.fileIn(file));
  cutPower(m1);

  copyFileSync(m3.fileIn(file), m3.fileIn(`${file}.cut`));
  truncateSync(m3.fileIn(`${file}.cut`), 5_000);
  assert.match(
    (await runOn(m3, 'restore', `/${file}.cut`, ...simulated)).stderr,
    /is truncated: it has \d+ of \d+ bytes/,
  );
  assert.equal(existsSync(m3.fileIn('etc/troupe')), false);

  const printed = await progress.step('restore on another machine', () =>
    mustRunOn(m3, 'restore', `/${file}`, ...simulated),
  );
  await mustRunOn(m2, 'join', parseJoinToken(printed));
  await sees(m3, ['m3 control', 'm2 pods']);
  const names = await runClient(m3, 'get', 'configmaps', '-o', 'name');
  assert.match(names, /configmap\/before/);
  assert.doesNotMatch(names, /configmap\/after/);
};
