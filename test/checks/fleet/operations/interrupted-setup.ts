/** `init` and the `join` of each role are killed at each of their steps, and repeated until they succeed. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { type Scenario, sees, simulated } from '../../../harness/lab/scenario.js';

const STEPS_MAX = 100;

/** Repeats a command that is killed one step later each time. Returns the steps. */
export async function runInterrupted(machine: LabMachine, words: readonly string[]): Promise<readonly string[]> {
  const journal = path.join(machine.directory, 'steps');
  writeFileSync(journal, '');
  const NODE_OPTIONS = `--import=${path.join(import.meta.dirname, 'interrupt-step.js')}`;
  const interrupted = machine.withEnvironment({ NODE_OPTIONS, TROUPE_TEST_STEPS: journal });
  for (let runs = 1; runs <= STEPS_MAX; runs++) {
    const { code, stderr } = await runOn(interrupted, ...words);
    const steps = readFileSync(journal, 'utf8').split('\n').slice(0, -1);
    if (steps.length === runs) continue;
    assert.equal(code, 0, `${machine.plan.name}: ${words[0]} failed after "${steps.at(-1)}": ${stderr}`);
    assert.ok(steps.includes('write /etc/troupe/fleet.json') && steps.includes('start the supervisor'), steps.join());
    return steps;
  }
  throw new Error(`${words[0]} has more than ${STEPS_MAX} steps`);
}

/** What an interrupted useradd leaves: a user without its group, a group without its user, and a lock. */
const HALF_MADE_USERS = `
  useradd --system --user-group troupe-nats
  sed -i /^troupe-nats:/d /etc/group /etc/gshadow
  groupadd --system troupe-redis
  printf '32000\\0' > /etc/passwd.lock`;

export const interruptedSetup: Scenario = async (lab, progress) => {
  const [m1, m2, m3, m4] = lab.machines as [LabMachine, LabMachine, LabMachine, LabMachine];
  const interrupt = async (machine: LabMachine, ...words: string[]): Promise<void> => {
    const steps = await runInterrupted(machine, [...words, ...simulated]);
    progress.print(`  ${words[0]} on ${machine.plan.name} succeeded after ${steps.length} interruptions`);
  };
  await interrupt(m1, 'init');
  const workerToken = parseJoinToken(await mustRunOn(m1, 'init', ...simulated));
  await assertRefused(
    m1,
    /already belongs to a cluster, which was created with --cluster troupe/,
    'init',
    '--cluster',
    'b',
  );
  await assertRefused(m1, /already has a cluster: change its settings/, 'init', '--node-labels', 'a=b');
  await interrupt(m4, 'join', workerToken);
  await assertRefused(m4, /already belongs to a cluster, which it has joined/, 'init');

  const token = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control', '--uses', '2'));
  shell(m2, HALF_MADE_USERS);
  await mustRunOn(m2, 'join', token, ...simulated);
  await interrupt(m3, 'join', token);
  await sees(m1, ['m1 control', 'm2 control', 'm3 control', 'm4 pods']);
  for (const machine of [m1, m2, m3]) {
    const log = readFileSync(machine.fileIn('var/lib/troupe-machine/run.log'), 'utf8');
    assert.match(log, /^nats: .*Server is ready/m);
    await eventually(async () => void (await mustRunOn(m1, 'machines', 'uncordon', machine.plan.name)));
  }

  // An earlier release completed a join without the group.
  shell(m2, 'sed -i /^troupe-nats:/d /etc/group /etc/gshadow');
  await mustRunOn(m2, 'join', token, ...simulated);
  assert.equal(shell(m2, 'id -gn troupe-nats'), 'troupe-nats\n');
};
