/**
 * Two of three hosts are killed, then three more started, while a Deployment grows to 2,000 pods: `npm run
 * check -- chaos-rollout`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aDeployment } from '../../../../harness/fixtures/a-workload.js';
import type { RunScene } from '../chaos-run.js';
import { type Scenario, usualSize } from './scenario.js';

const path = '/apis/apps/v1/namespaces/default/deployments';
const deadlineMs = 600_000;

export function rollout(pods: number): Scenario {
  return {
    about: `a rollout of ${pods} pods completes although two of three hosts are killed and three more started`,
    size: { ...usualSize, nodesPerAgent: 10 },
    traffic: { writers: 2, names: 20, thinkMs: 200 },
    act: (scene) => killWithin(scene, pods),
  };
}

async function killWithin(scene: RunScene, pods: number): Promise<void> {
  const { cluster, diary, traffic } = scene;
  const client = traffic.client(0);
  await succeeded(() => client.request('POST', path, aDeployment('web', { replicas: pods })));
  await untilRunning(scene, pods / 4);
  await diary.during('kill -9 of host-1 and host-2, and three more hosts', async () => {
    const victims = cluster.hosts.splice(0, 2);
    await Promise.all(victims.map(({ process }) => process.kill()));
    cluster.retired.push(...victims);
    for (const name of ['host-4', 'host-5', 'host-6']) cluster.hosts.push(await cluster.startHost(name));
    await Promise.all(cluster.hosts.map(({ process }) => process.ready()));
  });
  const began = performance.now();
  await untilRunning(scene, pods);
  diary.recovered(`two of three hosts killed during a rollout of ${pods} pods`, performance.now() - began);
  await isWhole(scene, pods);
}

async function untilRunning({ traffic, diary }: RunScene, count: number): Promise<void> {
  const client = traffic.client(1);
  for (const end = Date.now() + deadlineMs; ; await pause(1_000)) {
    // Lists the pods directly, because a busy controller may not update the Deployment's status until all of them
    // exist.
    const answer = await client.request(
      'GET',
      '/api/v1/namespaces/default/pods?labelSelector=app%3Dweb&resourceVersion=0',
    );
    const pods: { status: { phase: string } }[] = (answer.kind === 'answered' && answer.body?.items) || [];
    const ready = pods.filter(({ status }) => status.phase === 'Running').length;
    diary.tell(`  ${ready} pods are running`);
    if (ready >= count) return;
    if (Date.now() > end) throw new Error(`${ready} of ${count} pods are running after ${deadlineMs / 1_000} s`);
  }
}

async function isWhole({ traffic, verdict }: RunScene, pods: number): Promise<void> {
  const client = traffic.client(0);
  const { body } = await succeeded(() =>
    client.request('GET', '/api/v1/namespaces/default/pods?labelSelector=app%3Dweb'),
  );
  const ready = body.items.filter(
    ({ metadata, status }: typeof body) => !metadata.deletionTimestamp && status.phase === 'Running',
  );
  if (ready.length !== pods || body.items.length !== pods)
    verdict.broken('a rollout completes', `${ready.length} of ${body.items.length} pods are running, expected ${pods}`);
}
