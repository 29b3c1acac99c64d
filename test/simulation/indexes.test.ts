import test from 'ava';
import type { FullHost } from './full/full-host.js';
import type { FullWorld } from './full/full-world.js';
import { NAMESPACES, rollOut, runWithoutFaults, until } from './full/many-namespaces.js';
import { hostNameOf } from './hosts/host-faults.js';
import type { BuildStep } from './hosts/simulated-index.js';

const STEPS: readonly BuildStep[] = ['begun', 'partly filled', 'complete'];
const SMALL = { namespaces: NAMESPACES.slice(0, 12), machines: 4, hasIndex: true };

/** Resolves with the host that was building the index of pods, once it has been killed at that step. */
function killBuilderAt(cluster: FullWorld, step: BuildStep): Promise<FullHost> {
  const index = cluster.server.index!;
  return new Promise((resolve) => {
    index.onStep = (life, type, reached) => {
      if (type !== 'pods' || reached !== step) return;
      index.onStep = () => {};
      const host = cluster.hosts.get(hostNameOf(life))!;
      host.kill();
      resolve(host);
    };
  });
}

/** The cluster's audits check the caches and the index all the time. */
async function killAtEachStep(cluster: FullWorld) {
  const index = cluster.server.index!;
  const wasCompleteAtKill: boolean[] = [];
  let version = 1;
  await rollOut(cluster, 'POST', version, SMALL.namespaces);
  for (const step of STEPS) {
    await until(cluster, () => index.isComplete('pods'));
    await rollOut(cluster, 'PUT', ++version, SMALL.namespaces);
    index.invalidate('pods');
    const victim = await killBuilderAt(cluster, step);
    wasCompleteAtKill.push(index.isComplete('pods'));
    await rollOut(cluster, 'PUT', ++version, SMALL.namespaces);
    await until(cluster, () => index.isComplete('pods'));
    victim.start();
    await until(cluster, async () => (await cluster.misplaced()).length === 0);
  }
  return wasCompleteAtKill;
}

test('a host that dies at any step of building an index is taken over, and another completes the index', async (t) => {
  t.deepEqual(await runWithoutFaults(3, killAtEachStep, SMALL), [false, false, true]);
});
