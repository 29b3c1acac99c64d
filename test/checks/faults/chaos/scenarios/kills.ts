/** kill -9 of hosts under load: `npm run check -- chaos-kills`. */
import { setTimeout as pause } from 'node:timers/promises';
import { faultNamed } from '../faults/faults.js';
import { percentile } from '../report/figures.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const servedMaxMs = 3_000;
const recoveryMs = { min: 500, max: 2_500 };

export function kills(count: number): Scenario {
  return {
    about: `${count} times kill -9 of a host: every shard is served again within ${servedMaxMs / 1_000} s (p99)`,
    size: usualSize,
    traffic: usualTraffic,
    async act(scene) {
      const kill = faultNamed('kill-host');
      for (let i = 0; i < count; i++) {
        await kill.act(scene);
        // Random, so that kills are not synchronized with lease renewals.
        await pause(scene.random.between(recoveryMs.min, recoveryMs.max));
      }
      const times = [...scene.diary.recoveries.values()].flat();
      if (percentile(times, 0.99) > servedMaxMs)
        scene.verdict.broken(
          'shards are served again within 3 s',
          `p99 is ${(percentile(times, 0.99) / 1_000).toFixed(2)} s`,
        );
    },
  };
}
