/** Copies of a worker's and of a control-plane node's disk boot beside their originals. Then a Node is deleted. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../../node-agent/containers/docker/local-image.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { create, runClient, type Scenario, sees, write } from '../../../harness/lab/scenario.js';
import { switchOff, switchOn } from './verdicts.js';

const IMAGE = 'sleeper:1';
const STATE = ['etc/troupe', 'var/lib/troupe-machine'];
const ADMIN = ['--kubeconfig', '/etc/troupe/admin.kubeconfig'];

const addressOf = ({ plan: { name } }: LabMachine): string => `10.250.${name.slice(1)}.${name.slice(1)}`;

async function loadImage(machine: LabMachine): Promise<void> {
  const docker = new Docker(machine.docker);
  await eventually(async () => void (await docker.ping()));
  await buildBusyboxImage(docker, IMAGE, { changes: ['CMD ["sleep", "1d"]'] });
}

async function containersOf(machine: LabMachine): Promise<readonly string[]> {
  const all = await new Docker(machine.docker).listContainers({ all: true, filters: { name: ['_main_db'] } });
  return all.map(({ Id, State }) => `${Id} ${State}`);
}

async function bootCopy(original: LabMachine, copy: LabMachine): Promise<void> {
  await switchOff(copy);
  for (const directory of STATE) {
    execFileSync('rm', ['-rf', copy.fileIn(directory)]);
    execFileSync('cp', ['-a', original.fileIn(directory), copy.fileIn(directory)]);
  }
  await switchOn(copy);
}

export const clones: Scenario = async (lab, progress) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const assertReported = async (original: LabMachine): Promise<void> => {
    const both = new RegExp(`machine at ${addressOf(m3)} is refused.* machine at ${addressOf(original)}`);
    await eventually(async () => assert.match((await runOn(m1, 'problems', '-o', 'json', ...ADMIN)).stdout, both));
    await eventually(async () => assert.match(await mustRunOn(m3, 'status'), both));
    const node = await runClient(m1, 'get', 'node', original.plan.name, '-o', 'wide');
    assert.match(node, new RegExp(` Ready .* ${addressOf(original)} `));
  };
  for (const machine of [m2, m3]) await loadImage(machine);
  await mustRunOn(m2, 'join', parseJoinToken(await mustRunOn(m1, 'init')));
  const spec = { nodeName: 'm2', containers: [{ name: 'main', image: IMAGE }] };
  await create(m1, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec });
  await runClient(m1, 'wait', '--for=condition=Ready', 'pod/db', '--timeout=120s');
  await eventually(() => void shell(m2, 'grep -q hostIP /var/lib/troupe-machine/node/agent.json'));
  const running = await containersOf(m2);

  await progress.step('a copy of the worker', async () => {
    await bootCopy(m2, m3);
    await assertReported(m2);
    assert.deepEqual([await containersOf(m2), await containersOf(m3)], [running, []]);
    assert.equal(await runClient(m1, 'exec', 'db', '--', 'echo', 'reached'), 'reached\n');
  });

  await progress.step('a copy of the control-plane node', async () => {
    await bootCopy(m1, m3);
    await assertReported(m1);
    assert.doesNotMatch(shell(m3, 'ps -eo args'), /redis-server|nats-server|main\.js (host|gateway)/);
    await assertRefused(m3, /is a copy of the control-plane node m1/, 'change-address');
    await assertRefused(m3, /is a copy of the control-plane node m1/, 'store', 'recover', '--yes');
    await write(m1, 'beside-the-copy');
    // An original whose supervisor does not respond is not taken for absent.
    shell(m1, "pkill -STOP -f '[m]ain.js run'");
    await switchOff(m3);
    await switchOn(m3);
    await eventually(() => assert.match(shell(m3, 'ps -eo args'), /main\.js node/));
    assert.doesNotMatch(shell(m3, 'ps -eo args'), /nats-server|main\.js (host|gateway|keeper)/);
    await assertRefused(m3, /may be a copy of m1/, 'change-address');
    shell(m1, "pkill -CONT -f '[m]ain.js run'");
    await switchOff(m3);
    await eventually(async () =>
      assert.doesNotMatch((await runOn(m1, 'problems', ...ADMIN)).stdout, /DuplicateMachine/),
    );
  });

  await progress.step('a deleted Node', async () => {
    await runClient(m1, 'delete', 'node', 'm2');
    await sees(m1, ['m1 control', 'm2 pods']);
    await create(m1, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'later' }, spec });
    await runClient(m1, 'wait', '--for=condition=Ready', 'pod/later', '--timeout=120s');
    await eventually(async () => void (await mustRunOn(m1, 'doctor', '--data-path')));
  });
};
