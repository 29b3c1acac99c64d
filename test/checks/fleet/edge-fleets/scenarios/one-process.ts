/**
 * A worker runs one Node.js process, also after a crash, a changed setting, an upgrade and a rollback. An agent that
 * crashes at every start still receives the upgrade that fixes it. The supervisor runs if the agent stalls or Perl
 * fails.
 */
import assert from 'node:assert/strict';
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readProcessStatus } from '../../../../../fleet/state/process-status.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import { shell } from '../../../../harness/lab/machine-shell.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';
import { pidOf } from '../machine-memory.js';
import { dataOf, selectedOn, startRollout, versionOf, waitForRollout } from '../rollout-checks.js';

const logOf = (worker: LabMachine): string => readFileSync(path.join(dataOf(worker), 'run.log'), 'utf8');

const programOf = (pid: number): string => path.basename(readlinkSync(`/proc/${pid}/exe`));

/** Waits until an agent other than `former` is ready, and `troupe run` is the given program. */
function waitForAgent(worker: LabMachine, parent: 'perl' | 'node', former?: number): Promise<void> {
  return eventually(() => {
    assert.notEqual(pidOf(worker, 'node'), former);
    assert.equal(programOf(pidOf(worker, 'run')), parent);
    assert.deepEqual(readProcessStatus(dataOf(worker)).ready, ['node']);
  });
}

/** Restarts the agent with a script that runs first. */
function patchAgent(worker: LabMachine, script: string): void {
  const main = path.join(dataOf(worker), 'programs', selectedOn(worker), 'build', 'bundle', 'main.js');
  writeFileSync(main, `if (process.argv[2] === 'node') { ${script} }\n${readFileSync(main, 'utf8')}`);
  process.kill(pidOf(worker, 'node'), 'SIGKILL');
}

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: false,
  async run(edge) {
    const { hub, remote, progress } = edge;
    const worker = remote[0]!;
    await createFleet(edge, { token: ['--site', 'shop'], join: simulated });
    await waitForAgent(worker, 'perl');
    assert.match(await mustRunOn(worker, 'status'), /m2/);

    await progress.step('the agent restarts after a crash, and for a setting', async () => {
      const [monitor, crashed] = [pidOf(worker, 'run'), pidOf(worker, 'node')];
      process.kill(crashed, 'SIGKILL');
      await waitForAgent(worker, 'perl', crashed);
      const outdated = pidOf(worker, 'node');
      await mustRunOn(hub, 'settings', 'set', '--machine', 'm2', '--node-labels', 'till=1');
      await waitForAgent(worker, 'perl', outdated);
      assert.match(readFileSync(`/proc/${pidOf(worker, 'node')}/cmdline`, 'utf8'), /till=1/);
      assert.equal(pidOf(worker, 'run'), monitor);
    });

    await progress.step('an agent that crashes at every start is upgraded', async () => {
      patchAgent(worker, "throw new Error('broken');");
      await eventually(() => assert.match(logOf(worker), /The supervisor runs/));
      await startRollout(versionOf('0.9.0'), hub);
      await waitForRollout(hub, 'Complete m2=Upgraded');
      await waitForAgent(worker, 'perl');
    });

    await progress.step('a monitored agent is upgraded', async () => {
      await startRollout(versionOf('0.9.1'), hub);
      await waitForRollout(hub, 'Complete m2=Upgraded');
      await waitForAgent(worker, 'perl');
      assert.match(selectedOn(worker), /^0\.9\.1-/);
    });

    await progress.step('the supervisor takes over from an agent that stalls', async () => {
      const unpatched = pidOf(worker, 'node');
      patchAgent(worker, "process.on('SIGHUP', () => { for (;;); });");
      await waitForAgent(worker, 'perl', unpatched);
      const stalled = pidOf(worker, 'node');
      process.kill(stalled, 'SIGHUP');
      await waitForAgent(worker, 'node', stalled);
      assert.match(logOf(worker), /has not responded for 10 s of CPU time/);
    });

    await progress.step('the worker is rolled back', async () => {
      await mustRunOn(worker, 'upgrade', 'back');
      await waitForAgent(worker, 'perl');
      assert.match(selectedOn(worker), /^0\.9\.0-/);
    });

    await progress.step('the supervisor runs if Perl fails', async () => {
      const agent = pidOf(worker, 'node');
      shell(worker, 'mount --bind /bin/false /usr/bin/perl');
      process.kill(agent, 'SIGKILL');
      await waitForAgent(worker, 'node', agent);
    });
  },
};
