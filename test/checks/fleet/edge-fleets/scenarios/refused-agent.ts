/** An agent whose credentials were revoked tries to connect less and less often. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../../harness/deadlines.js';
import { mustRunOn } from '../../../../harness/lab/machine-commands.js';
import { sees, simulated } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';

/** With the shortest jitter, the back-off allows 17 attempts in the first minute and 3 in the second. */
const ATTEMPTS_MAX = [20, 4];

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: false,
  async run(edge) {
    const { hub, uplink, progress } = edge;
    await createFleet(edge, { join: simulated });
    await sees(hub, ['m1 control', 'm2 pods']);
    await uplink.set({ roundTripMs: 100, kilobitsPerSecond: 256, loss: 0.02 });
    const refusals = () =>
      readFileSync(hub.fileIn('var/lib/troupe-machine/run.log'), 'utf8').split('authentication error').length - 1;
    await mustRunOn(hub, 'machines', 'remove', 'm2');
    await eventually(() => assert.ok(refusals() > 0, 'NATS has not refused the agent'));
    let total = 0;
    for (const [minute, attemptsMax] of ATTEMPTS_MAX.entries()) {
      const before = refusals();
      await pause(60_000);
      const attempts = refusals() - before;
      total += attempts;
      progress.print(`minute ${minute + 1}: ${attempts} attempts`);
      assert.ok(attempts <= attemptsMax, `the agent made ${attempts} attempts in a minute`);
    }
    assert.ok(total >= 5, `the agent gave up after ${total} attempts`);
  },
};
