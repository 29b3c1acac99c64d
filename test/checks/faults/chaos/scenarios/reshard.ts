/**
 * Changes shard counts under load while hosts are killed, and scales Deployments in several namespaces meanwhile: `npm
 * run check -- chaos-reshard`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aDeployment } from '../../../../harness/fixtures/a-workload.js';
import { runTroupe } from '../../../../harness/cluster/troupe-process.js';
import type { RunScene } from '../chaos-run.js';
import { clusterName } from '../cluster/chaos-cluster.js';
import { faultNamed } from '../faults/faults.js';
import type { Json } from '../../../../harness/cluster/api-client.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const NAMESPACES = Array.from({ length: 12 }, (_, i) => `team-${i}`);
const COUNTS = [2, 16, 1, 4, 32, 8];
const deadlineMs = 120_000;

export function reshard(rounds: number): Scenario {
  return {
    about: `${rounds} times, new shard counts and kill -9 of a host, while Deployments in ${NAMESPACES.length} namespaces grow`,
    size: usualSize,
    traffic: usualTraffic,
    async act(scene) {
      await createDeployments(scene);
      for (let round = 0; round < rounds; round++) {
        await setShardCounts(scene, COUNTS[round % COUNTS.length]!);
        const scaling = scaleDeployments(scene, round + 1);
        // The hosts notice the new counts within a second, so the kill comes before, during or after the change.
        await pause(scene.random.between(0, 1_500));
        await Promise.all([scaling, faultNamed('kill-host').act(scene)]);
        await untilReady(scene, round + 1);
      }
    },
  };
}

export const runOnStore = ({ cluster }: RunScene, ...words: string[]): Promise<{ stdout: string }> =>
  runTroupe([...words, '--store', cluster.redis.url, '--cluster', clusterName]);

export async function setShardCounts(scene: RunScene, count: number): Promise<void> {
  const names = ['controllers', 'configmaps', 'pods'];
  await scene.diary.during(`${names.join(', ')} get ${count} shards`, async () => {
    const flagsOf = (name: string) => (name === 'pods' ? ['--by', count === 16 ? 'name' : 'namespace'] : []);
    await Promise.all(names.map((name) => runOnStore(scene, 'shards', 'set', name, String(count), ...flagsOf(name))));
    for (const name of names) scene.census.setCount(name, count);
  });
}

export async function createDeployments({ traffic }: RunScene): Promise<void> {
  const client = traffic.client(0);
  for (const name of NAMESPACES) {
    await succeeded(() => client.request('POST', '/api/v1/namespaces', { metadata: { name } }));
    await succeeded(() => client.request('POST', deployments(name), aDeployment('web', { replicas: 0 })));
  }
}

export async function scaleDeployments({ traffic }: RunScene, replicas: number): Promise<void> {
  for (const namespace of NAMESPACES) {
    const scale = { metadata: { name: 'web', namespace }, spec: { replicas } };
    await succeeded(() => traffic.client(0).request('PUT', `${deployments(namespace)}/web/scale`, scale));
  }
}

/** Waits until every Deployment has its pods. The Deployments only grow, so a pod too many was created twice. */
export async function untilReady({ traffic, verdict }: RunScene, replicas: number): Promise<void> {
  const wanted = replicas * NAMESPACES.length;
  for (const end = Date.now() + deadlineMs; ; await pause(500)) {
    const { body } = await succeeded(() => traffic.client(1).request('GET', '/api/v1/pods?labelSelector=app%3Dweb'));
    const pods: Json[] = body.items;
    if (pods.length > wanted) return verdict.broken('no pod is created twice', `${pods.length} pods for ${wanted}`);
    const ready = pods.filter(({ status }) => status?.containerStatuses?.[0]?.ready).length;
    if (ready === wanted) return;
    if (Date.now() > end) throw new Error(`${ready} of ${wanted} pods are ready`);
  }
}

const deployments = (namespace: string): string => `/apis/apps/v1/namespaces/${namespace}/deployments`;
