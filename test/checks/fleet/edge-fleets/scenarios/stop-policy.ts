/**
 * Under Stop, a container has stopped before its replacement starts, and never runs again. Of three nodes that are cut
 * off, one keeps running, one reboots, and the agent of the third hangs.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Node } from '../../../../../schemas/meta/object.js';
import { LEASE_SECONDS_ANNOTATION } from '../../../../../schemas/sites/pod-lease.js';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../../harness/deadlines.js';
import { reboot } from '../../../../harness/lab/reboot.js';
import { runClient } from '../../../../harness/lab/scenario.js';
import type { EdgeScenario } from '../edge-lab.js';
import { runningContainers } from '../site-pods.js';
import { allowOn, podsOf, SLOW, startTickingSite, ticksOf, waitForTick } from '../ticking-workloads.js';

const AFTER_SECONDS = 30;
const NAMES = ['cut', 'rebooted', 'hung'];

const readOn = (machine: LabMachine, file: string) =>
  readFileSync(machine.fileIn(`var/lib/troupe-machine/${file}`), 'utf8');

/** The agent is the only child of a worker's supervisor. */
function freezeAgent(machine: LabMachine): void {
  const { pid } = JSON.parse(readOn(machine, 'machine/run.json'));
  execFileSync('nsenter', [
    '-a',
    '-t',
    machine.pid!,
    'sh',
    '-c',
    `kill -STOP $(cat /proc/${pid}/task/${pid}/children)`,
  ]);
}

export const scenario: EdgeScenario = {
  remoteMachines: 3,
  hasEngine: true,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    const [cut, rebooted, hung] = remote as [LabMachine, LabMachine, LabMachine];
    const site = { heartbeatSeconds: 5, disconnection: { policy: 'Stop', afterSeconds: AFTER_SECONDS } } as const;
    await startTickingSite(
      edge,
      site,
      NAMES.map((name) => [name]),
    );
    await allowOn(hub, hub, NAMES);
    await eventually(async () => {
      const { items }: { items: readonly Node[] } = JSON.parse(await runClient(hub, 'get', 'nodes', '-o', 'json'));
      const leases = items.map(({ metadata }) => metadata.annotations?.[LEASE_SECONDS_ANNOTATION]);
      assert.deepEqual(leases, [undefined, ...remote.map(() => String(AFTER_SECONDS))]);
    });

    await uplink.set({ ...SLOW, isCut: true });
    const cutAt = ticksOf(cut, 'cut').at(-1)!;
    freezeAgent(hung);
    let ticksBeforeReboot: readonly number[] = [];
    writeFileSync(path.join(rebooted.directory, 'boot-id'), randomUUID());
    await reboot([rebooted], () => (ticksBeforeReboot = ticksOf(rebooted, 'rebooted')));
    const lastTicks = () => remote.map((machine, index) => ticksOf(machine, NAMES[index]!).at(-1)!);
    await progress.step('each container has stopped before its replacement starts', async () => {
      await pause(2 * AFTER_SECONDS * 1_000);
      const started = await Promise.all(NAMES.map((name) => waitForTick(hub, name)));
      await pause(3_000); // A container that still runs ticks again.
      for (const [index, stopped] of lastTicks().entries()) {
        const [from, to] = [stopped, started[index]!].map((at) => (at - cutAt).toFixed(0));
        progress.print(
          `  ${NAMES[index]}: last ran ${from} s after the cut, and its replacement started after ${to} s`,
        );
        assert.ok(stopped + 1 < started[index]!, `${NAMES[index]} ran on two nodes at once`);
      }
      assert.deepEqual(ticksOf(rebooted, 'rebooted'), ticksBeforeReboot, 'the pod started without a lease');
      assert.match(readOn(rebooted, 'node/node.log'), /the pod lease has expired/);
      const wasKilled = (machine: LabMachine) => readOn(machine, 'run.log').includes('has not reacted');
      assert.deepEqual(remote.map(wasKilled), [false, false, true]);
    });

    const before = lastTicks();
    await uplink.set(SLOW);
    await progress.step('the nodes return, and no old pod runs again', async () => {
      for (const { plan } of remote)
        await runClient(hub, 'wait', '--for=condition=Ready', `node/${plan.name}`, '--timeout=120s');
      await pause(15_000); // Time for the agents to get a new lease.
      assert.deepEqual(lastTicks(), before);
      for (const machine of remote) assert.deepEqual(await runningContainers(machine), []);
      for (const name of NAMES)
        assert.deepEqual(
          (await podsOf(hub, name)).map(({ spec }) => spec.nodeName),
          ['m1'],
        );
    });
  },
};
