/**
 * Upgrades a cluster from a released version, rolls it back and upgrades it again under load. No request may fail. `npm
 * run check:chaos-upgrade`.
 */
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { buildOf } from '../../harness/checkout.js';
import type { RunScene } from '../chaos-run.js';
import { unitEntryPointIn } from '../cluster/older-installation.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const recoveryMs = 2_000;
const ownProgram = unitEntryPointIn(path.resolve(import.meta.dirname, '../../../..'));

/** `from` is a commit, or a directory that contains a build. */
export function upgrade(from: string, say: (text: string) => void): Scenario {
  const root = buildOf(from, say);
  return {
    about: `a rolling upgrade from ${from} (with its ACLs and unit commands) to this version, a rollback and a second upgrade, without a failed request`,
    size: { ...usualSize, olderRoot: root },
    traffic: usualTraffic,
    async act(scene) {
      await roll(scene, 'upgraded', ownProgram);
      await roll(scene, 'rolled back', unitEntryPointIn(root));
      await roll(scene, 'upgraded', ownProgram);
      for (const [what, times] of scene.diary.answers)
        if (!/^\d+$/.test(what)) scene.verdict.broken('an upgrade fails no request', `${what}: ${times} times`);
    },
  };
}

/** Upgrades hosts, then gateways, then agents. A rollback uses the reverse order. */
async function roll({ cluster, census, diary }: RunScene, what: string, program: string): Promise<void> {
  const members = [...cluster.hosts, ...cluster.gateways, ...cluster.agents];
  for (const { process } of program === ownProgram ? members : members.reverse()) {
    await diary.during(`${process.name} is ${what}`, async () => {
      await process.leave();
      process.program = program;
      process.start();
      await process.ready();
      if (process.options.role === 'host') await census.untilSettled(cluster.hosts.length);
    });
    await pause(recoveryMs);
  }
}
