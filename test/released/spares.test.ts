import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { whyNoCluster } from '../harness/cluster/cluster-processes.js';
import { NatsServer } from '../harness/cluster/nats-server.js';
import { rawApi } from '../harness/cluster/raw-api.js';
import { startTroupe } from '../harness/cluster/troupe-process.js';
import { until } from '../harness/deadlines.js';
import { allObjects } from '../harness/releases/all-objects.js';
import { lossesOf } from './changes.js';
import { dayAfterRecording, whyNoFixedTime } from '../harness/releases/fixed-time.js';
import { directoryOf, objectsOf, releases, type StoredObject, unpack } from '../harness/releases/release.js';
import type { ReleaseMachine } from '../harness/releases/release-machine.js';
import { replay } from '../harness/releases/replay.js';
import { loadedRedis } from '../contract/released-stores.js';

/** Long enough for the controllers' initial sync and the changes that follow from it. */
const SETTLE_MS = 8_000;
/** Includes the time for which a node that has just booted may wait for its neighbor. */
const FAILOVER_MS = 150_000;

const podsOf = (release: string): StoredObject[] => objectsOf(release, 'spares').filter(({ kind }) => kind === 'Pod');
const isSpare = ({ metadata }: StoredObject): boolean => metadata.labels?.['troupe.dev/spare'] !== undefined;

const why = whyNoFixedTime ?? whyNoCluster();
for (const release of releases.filter((one) => existsSync(path.join(directoryOf(one), 'spares.json.gz')))) {
  const title = `${release}: controllers keep a site's pods and their spares`;
  if (why) test.skip(`${title} (skipped: ${why})`, () => {});
  else test(title, (t) => assertControllersKeepSpares(t, release));
}

/** Uses only the store of the control-plane node, because its Redis would hang under libfaketime. */
async function assertControllersKeepSpares(t: ExecutionContext, release: string): Promise<void> {
  const files = unpack(release, 'spares-m1');
  const redis = await loadedRedis(path.join(files, 'var/lib/troupe-machine/redis/appendonlydir'));
  t.teardown(() => redis.end());
  rmSync(files, { recursive: true });
  const nats = await NatsServer.start();
  t.teardown(() => nats.remove());
  const as = dayAfterRecording(release);
  const troupe = await startTroupe(t, { as, flags: ['--bus', nats.url, '--store', redis.url] });
  await pause(SETTLE_MS);
  const found = await allObjects(rawApi(troupe.kubeconfig, { verifyServer: false }));
  t.deepEqual(lossesOf(podsOf(release), found), []);
  t.is([...found.values()].filter((one) => one['kind'] === 'Pod' && isSpare(one)).length, 2);
}

replay('spares', 'offline nodes keep their spares, and start one when needed', async (t, _control, release, nodes) => {
  const [node, neighbor] = nodes as [ReleaseMachine, ReleaseMachine];
  const failOver = async (): Promise<void> => {
    const pods = podsOf(release);
    for (const machine of [node, neighbor]) t.is(await machine.fetch('http://10.96.0.80/'), 'tea 2\n');
    const own = pods.filter(({ spec }) => spec.nodeName === node.lab.plan.name);
    t.true(own.some(isSpare));
    const primaries = namesOf(own.filter((pod) => !isSpare(pod)));
    await until(
      () => listRunningPods(node),
      (names) => names.join() === primaries.join(),
    );

    await neighbor.cutPower();
    const running = await until(
      () => listRunningPods(node),
      (names) => names.length === own.length,
      FAILOVER_MS,
    );
    t.deepEqual(running, namesOf(own));
    t.is(await node.fetch('http://10.96.0.80/'), 'tea 2\n');
  };
  // A supervisor runs until its machine stops.
  void neighbor.troupe('run').catch(() => {});
  await Promise.race([node.troupe('run'), failOver()]);
});

const namesOf = (pods: readonly StoredObject[]): string[] => pods.map(({ metadata }): string => metadata.name).sort();

async function listRunningPods({ lab }: ReleaseMachine): Promise<string[]> {
  const filters = { label: ['io.kubernetes.container.name=app'] };
  const containers = await new Docker(lab.docker).listContainers({ filters });
  return containers.map(({ Labels }) => Labels['io.kubernetes.pod.name']!).sort();
}
