/** Injects random faults one after another for TROUPE_CHAOS_MINUTES (default 30): `npm run check -- chaos`. */
import { setTimeout as pause } from 'node:timers/promises';
import type { RunScene } from '../chaos-run.js';
import { faultNamed, pickFault } from '../faults/faults.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const recoveryMs = { min: 2_000, max: 8_000 };
const violationsMax = 100;

/**
 * If `names` is not empty, injects only those faults, once each and in order. `pairShare` is the probability of two
 * faults at once.
 */
export function randomFaults(minutes: number, names: readonly string[], pairShare: number): Scenario {
  const about = names.length > 0 ? names.join(', ') : `random faults for ${minutes} minutes`;
  return {
    about,
    size: usualSize,
    traffic: usualTraffic,
    act: (scene) => (names.length > 0 ? injectInOrder(scene, names) : storm(scene, minutes, pairShare)),
  };
}

async function injectInOrder(scene: RunScene, names: readonly string[]): Promise<void> {
  for (const name of names) {
    await faultNamed(name).act(scene);
    await pause(recoveryMs.min);
  }
}

async function storm(scene: RunScene, minutes: number, pairShare: number): Promise<void> {
  for (const end = Date.now() + minutes * 60_000; Date.now() < end && scene.verdict.count < violationsMax;) {
    const fault = pickFault(scene.random);
    const faults = scene.random.chance(pairShare) ? [fault, pickFault(scene.random, fault)] : [fault];
    await Promise.all(faults.map((each) => each.act(scene)));
    await pause(scene.random.between(recoveryMs.min, recoveryMs.max));
  }
}
