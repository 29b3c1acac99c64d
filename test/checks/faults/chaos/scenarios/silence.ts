/** Partitions four of twelve agents temporarily. Only their nodes may be tainted. `npm run check -- chaos-silence`. */
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import type { RunScene } from '../chaos-run.js';
import type { Json } from '../../../../harness/cluster/api-client.js';
import { type Scenario, usualSize } from './scenario.js';

const silentAgents = 4;
const backMaxMs = 60_000;

export function silence(silentMs: number): Scenario {
  return {
    about: `${silentAgents} of 12 agents are partitioned for ${silentMs / 1_000} s: only their nodes are tainted`,
    size: { ...usualSize, agents: 12, nodesPerAgent: 1 },
    traffic: { writers: 2, names: 20, thinkMs: 200 },
    act: (scene) => silent(scene, silentMs),
  };
}

async function silent(scene: RunScene, silentMs: number): Promise<void> {
  const { cluster, diary, verdict } = scene;
  const cut = cluster.agents.slice(0, silentAgents);
  const names = new Set(cut.map(({ process }) => `${process.name}-1`));
  const everTainted = new Set<string>();
  let taintedMs = 0;
  await diary.during(`partition between NATS and ${[...names].join(', ')} for ${silentMs / 1_000} s`, async () => {
    for (const { links } of cut) links.cut('nats');
    const cutMs = Date.now();
    for (; Date.now() - cutMs < silentMs; await pause(500)) {
      for (const name of await tainted(scene)) everTainted.add(name);
      if (everTainted.size >= names.size && taintedMs === 0) taintedMs = Date.now() - cutMs;
    }
    for (const { links } of cut) links.mend();
  });
  const began = performance.now();
  while (performance.now() - began < backMaxMs && (await tainted(scene)).size > 0) await pause(100);
  diary.tell(`  all partitioned nodes were tainted after ${(taintedMs / 1_000).toFixed(1)} s`);
  diary.recovered('a partition of agents (until no node is tainted)', performance.now() - began);
  const others = [...everTainted].filter((name) => !names.has(name));
  if (others.length > 0) verdict.broken('only partitioned nodes are tainted', others.join(', '));
  if (everTainted.size < names.size)
    verdict.broken('partitioned nodes are tainted', `only ${[...everTainted].join(', ') || 'none'}`);
  verdict.saw('nodes checked for taints');
}

/** Returns the nodes that are tainted as unreachable or not ready. */
export async function tainted({ traffic }: RunScene): Promise<Set<string>> {
  const { body } = await succeeded(() => traffic.own.request('GET', '/api/v1/nodes'));
  const isLost = ({ spec }: Json) => spec?.taints?.some(({ key }: Json) => /unreachable|not-ready/.test(key));
  return new Set(body.items.filter(isLost).map(({ metadata }: Json) => metadata.name as string));
}
