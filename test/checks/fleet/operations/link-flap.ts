/** An interface that goes down takes the routes to other nodes' pods with it. They return as soon as it is up again. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import type { Scenario } from '../../../harness/lab/scenario.js';
import { createWebCluster } from '../../../harness/lab/web-cluster.js';
import { PROTOCOL } from '../../../../node-agent/network/machines/peer-routes.js';

/** The regular update of the routes, every 20 s, would miss this in most rounds. */
const MISSING_MAX_MS = 5_000;
const DOWN_SECONDS = [0.5, 3, 0.5, 0.5];

const countDirectRoutes = (machine: LabMachine): number =>
  shell(machine, `ip -4 route show proto ${PROTOCOL} dev eth0`).match(/\/24 via /g)?.length ?? 0;

export const linkFlap: Scenario = async (lab, progress) => {
  const victim = lab.machines[2]!;
  await createWebCluster(lab, progress);
  const waitForRoutes = (): Promise<void> => eventually(() => assert.equal(countDirectRoutes(victim), 2));
  for (const seconds of DOWN_SECONDS) {
    await waitForRoutes();
    // A neighbor that has just returned is still on probation, and cannot be lost again.
    await pause(40_000);
    shell(victim, `ip link set eth0 down; sleep ${seconds}; ip link set eth0 up`);
    const upMs = Date.now();
    await waitForRoutes();
    const missingMs = Date.now() - upMs;
    progress.print(`  down for ${seconds} s: the routes were back after ${(missingMs / 1_000).toFixed(1)} s`);
    assert.ok(missingMs < MISSING_MAX_MS, 'the routes stayed missing');
  }
};
