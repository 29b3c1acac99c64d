/** A missing locale, a full disk under the logs and the deletion of the checkout do not stop a machine. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { ownRoot } from '../../../harness/checkout.js';
import { eventually } from '../../../harness/deadlines.js';
import { runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { type Scenario, simulated, write } from '../../../harness/lab/scenario.js';

const DATA = '/var/lib/troupe-machine';
const CHECKOUT_PATHS = ['cli/node-flags', 'build/bundle', 'build/dashboard', 'build/schemas/openapi/generated'];

export const machineDefaults: Scenario = async (lab) => {
  const m1 = lab.machines[0]!;
  const pidOf = (name: string): string =>
    shell(m1, `sed 's/.*"pid":\\([0-9]*\\).*/\\1/' ${DATA}/${name}/run.json`).trim();
  const stopSupervisor = (): string => {
    const pid = pidOf('machine');
    return shell(m1, `kill ${pid}; while grep -qs '^State:.[^Z]' /proc/${pid}/status; do sleep 0.2; done`);
  };

  const checkout = path.join(lab.directory, 'checkout');
  for (const name of CHECKOUT_PATHS) cpSync(path.join(ownRoot, name), path.join(checkout, name), { recursive: true });
  const locale = { LANG: 'xx_YY.UTF-8', LC_ALL: 'xx_YY.UTF-8' };
  const created = await runOn(m1.withEnvironment(locale, checkout), 'init', ...simulated);
  assert.equal(created.code, 0, created.stderr);
  assert.match(shell(m1, `tr '\\0' '\\n' < /proc/${pidOf('node')}/environ`), /^LC_ALL=C$/m);
  rmSync(checkout, { recursive: true });

  // The unit's command, with every write to its output failing as on a full disk.
  stopSupervisor();
  shell(
    m1,
    `setsid /bin/sh ${DATA}/programs/start.sh run --fleet /etc/troupe/fleet.json > /dev/full 2>&1 < /dev/null &`,
  );
  await eventually(() => write(m1, 'without-checkout'));
  await eventually(() => void shell(m1, `test -e ${DATA}/node/run.json`));
  const [supervisor, agent] = [pidOf('machine'), pidOf('node')];
  shell(m1, `ln -sf /dev/full ${DATA}/node/node.log; kill -KILL ${agent}`);
  await eventually(() => {
    assert.notEqual(pidOf('node'), agent);
    assert.ok(JSON.parse(readFileSync(m1.fileIn(`${DATA}/machine/told.json`), 'utf8')).ready.includes('node'));
  });
  assert.equal(pidOf('machine'), supervisor);

  stopSupervisor();
  shell(m1, `for main in ${DATA}/programs/*/build/bundle/main.js; do echo 'throw new Error("damaged")' > $main; done`);
  await assertRefused(m1, /the supervisor has exited \(code 1\): Error: damaged/, 'init', ...simulated);
};
