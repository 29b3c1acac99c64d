/** A simulated cluster without faults, which rolls out a Deployment in each of 100 namespaces. */
import type { Deployment } from '../../../schemas/meta/object.js';
import { World } from '../../../simulator/world/world.js';
import { SimulatedIndex } from '../hosts/simulated-index.js';
import { FullWorld } from './full-world.js';

export const NAMESPACES = Array.from({ length: 100 }, (_, i) => `team-${i}`);
export const REPLICAS = 1;
/** Enough for the old and the new pods at once. */
const MACHINES = 24;

interface Layout {
  readonly namespaces?: readonly string[];
  readonly machines?: number;
  /** The store reads parts of a type through indexes that the hosts build, as Redis does. */
  readonly hasIndex?: boolean;
}

/** Runs `story` once the shards are placed and the namespaces exist. */
export async function runWithoutFaults<T>(
  hosts: number,
  story: (cluster: FullWorld) => Promise<T>,
  { namespaces = NAMESPACES, machines = MACHINES, hasIndex }: Layout = {},
): Promise<T> {
  const world = new World(1);
  const cluster = new FullWorld(world, { hosts, gateways: 1, machines });
  if (hasIndex) cluster.server.index = new SimulatedIndex(world, cluster.server.truth);
  let result: T | undefined;
  start(cluster, namespaces)
    .then(() => story(cluster))
    .then(
      (value) => (result = value),
      (error: Error) => world.fail(error),
    );
  await world.run(() => result !== undefined);
  if (!result || world.failure) throw world.failure ?? new Error('the simulation stopped early');
  return result;
}

async function start(cluster: FullWorld, namespaces: readonly string[]): Promise<void> {
  const { history } = cluster.audit;
  cluster.faults.isQuiet = true;
  cluster.startAll();
  await until(
    cluster,
    async () => history.current('nodes').size === cluster.machines.size && !(await cluster.misplaced()).length,
  );
  await inEachNamespace(cluster, namespaces, (name) => ['POST', '/api/v1/namespaces', { metadata: { name } }]);
  await cluster.sleep(11_000); // Hosts keep the routes of shards that they have handed over for 10 s.
}

export async function rollOut(
  cluster: FullWorld,
  method: 'POST' | 'PUT',
  version: number,
  namespaces: readonly string[] = NAMESPACES,
): Promise<void> {
  const labels = { app: 'web' };
  const containers = [{ name: 'main', image: 'demo:1', env: [{ name: 'VERSION', value: String(version) }] }];
  const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds: 1 } };
  const body = { metadata: { name: 'web' }, spec: { replicas: REPLICAS, selector: { matchLabels: labels }, template } };
  const path = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;
  await inEachNamespace(cluster, namespaces, (name) => [
    method,
    method === 'PUT' ? `${path(name)}/web` : path(name),
    body,
  ]);
  const { history } = cluster.audit;
  const isComplete = ({ status }: Deployment) =>
    status?.observedGeneration === version && status.updatedReplicas === REPLICAS && status.readyReplicas === REPLICAS;
  await until(
    cluster,
    () =>
      [...history.current('deployments.apps').values()].every(({ object }) => isComplete(object as Deployment)) &&
      history.current('pods').size === REPLICAS * namespaces.length,
  );
}

async function inEachNamespace(
  cluster: FullWorld,
  namespaces: readonly string[],
  request: (name: string) => [string, string, object],
) {
  for (const answer of await Promise.all(namespaces.map((name) => cluster.gateways[0]!.request(...request(name)))))
    if (answer.kind !== 'answered' || answer.code >= 300) throw new Error(`request failed: ${JSON.stringify(answer)}`);
}

export async function until(cluster: FullWorld, isTrue: () => boolean | Promise<boolean>): Promise<void> {
  for (let waitedMs = 0; !(await isTrue()); waitedMs += 500) {
    if (waitedMs > 60_000) throw new Error(`not within 60 s: ${String(isTrue)}`);
    await cluster.sleep(500);
  }
}
