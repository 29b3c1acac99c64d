/** A machine behind a satellite link can join, and connects again after a reboot. */
import { reboot } from '../../../../harness/lab/reboot.js';
import { runsPod } from '../../../../harness/lab/clocks.js';
import { simulated } from '../../../../harness/lab/scenario.js';
import { createFleet, type EdgeScenario } from '../edge-lab.js';

export const scenario: EdgeScenario = {
  remoteMachines: 1,
  hasEngine: false,
  async run(edge) {
    const { hub, remote, uplink, progress } = edge;
    await uplink.set({ roundTripMs: 3_000, kilobitsPerSecond: 64, loss: 0.02 });
    await createFleet(edge, { join: simulated });
    await progress.step('a pod starts', () => runsPod(hub, 'm2-1', 'first'));
    await reboot(remote);
    await progress.step('a pod starts after a reboot', () => runsPod(hub, 'm2-1', 'second'));
  },
};
