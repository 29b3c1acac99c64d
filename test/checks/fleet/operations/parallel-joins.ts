/** Control-plane nodes join at the same time, as under a provisioning tool, and repeat joins that were interrupted. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { dropInNetwork } from './refused-joins.js';
import { type Scenario, sees, simulated, write } from '../../../harness/lab/scenario.js';

const RUN_FILE = 'var/lib/troupe-machine/machine/run.json';

const supervisorOf = (machine: LabMachine): number => JSON.parse(readFileSync(machine.fileIn(RUN_FILE), 'utf8')).pid;

export const parallelJoins: Scenario = async (lab, progress) => {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const workerToken = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  const joinOf = (machine: LabMachine, external = machine.plan.subnet!.publicAddress): readonly string[] => [
    'join',
    machine === m4 ? workerToken : token,
    '--node-external-ip',
    external,
    ...simulated,
  ];

  const [second, third] = await progress.step('two nodes that join at once test each other', async () => {
    const both = `{ ${m2.plan.address}, ${m3.plan.address} }`;
    dropInNetwork(lab, [`ip saddr ${both} ip daddr ${both} tcp dport 12380`]);
    const outcomes = await Promise.all([m2, m3].map((machine) => runOn(machine, ...joinOf(machine))));
    const refused = outcomes.filter(({ code }) => code !== 0);
    assert.equal(refused.length, 1, JSON.stringify(outcomes));
    assert.match(refused[0]!.stderr, /cannot reach m[23] at \S+ port 12380\/TCP/);
    dropInNetwork(lab, []);
    return outcomes[0]!.code === 0 ? ([m2, m3] as const) : ([m3, m2] as const);
  });

  await progress.step('the third join is interrupted and repeated, while a worker joins', async () => {
    const interrupted = runOn(third, ...joinOf(third));
    await eventually(() => assert.ok(existsSync(third.fileIn('etc/troupe/fleet.json'))));
    shell(third, `kill -INT $(grep -lzx '[j]oin' /proc/[0-9]*/cmdline | cut -d/ -f3)`);
    assert.notEqual((await interrupted).code, 0);
    await Promise.all([third, m4].map((machine) => mustRunOn(machine, ...joinOf(machine))));
    await sees(m1, ['m1 control', `${second.plan.name} control`, `${third.plan.name} control`, 'm4 pods']);
  });

  await progress.step('a repeated join changes no setting, and starts only a node that is stopped', async () => {
    const supervisor = supervisorOf(third);
    for (const machine of [third, m4]) {
      await assertRefused(machine, /has already joined: change its settings/, ...joinOf(machine, '203.0.113.7'));
      await mustRunOn(machine, ...joinOf(machine));
    }
    assert.equal(supervisorOf(third), supervisor);
    shell(third, `kill ${supervisor}`);
    await eventually(() => void shell(third, `test ! -e /proc/${supervisor}`));
    await mustRunOn(third, ...joinOf(third));
    await write(third, 'after');
    await eventually(async () => assert.match((await runOn(m1, 'doctor')).stdout, /tolerates the loss of any one/));
  });
};
