/** Creates and deletes everything that leaves a guard, an Event or delayed work behind. */
import { SimulatedFleet } from '../../../node-agent/node/simulated-fleet.js';
import { controllerType } from '../../../runtime/snapshots/slots.js';
import { attemptGuardUid } from '../../../schemas/helm/helm-attempt.js';
import { kinds } from '../../../schemas/kind-registry.js';
import { reservationOf } from '../../../schemas/kinds/networking/service-allocations.js';
import { StoreNamespaceGuards } from '../../../server/wiring/store-namespace-guards.js';
import { loggerOf } from '../../../simulator/cluster/sim-control-plane.js';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import type { AgingCluster } from './aging-cluster.js';

const CRDS = 'customresourcedefinitions.apiextensions.k8s.io';
const ADDRESSES = 'ipaddresses.networking.k8s.io';

/** Creates the type's minimal object with `fields`, and returns its UID. */
export async function create(
  { process }: AgingCluster,
  type: string,
  metadata: object,
  fields: object = {},
): Promise<string> {
  const { group, version, kind } = kinds.find((one) => one.type === type)!;
  const draft = {
    apiVersion: group ? `${group}/${version}` : version,
    kind,
    ...structuredClone(minimalObjects[type]),
    metadata,
    ...fields,
  };
  return (await process.client.create(type, draft)).stored.object.metadata.uid;
}

/** Returns the UID of the deleted namespace. */
export async function churn(cluster: AgingCluster, round: number): Promise<string> {
  const { world, store } = cluster;
  const { client, caches, controllers } = cluster.process;
  const name = `round-${round}`;
  const pods = await caches.of('pods');
  const expectOnNode = (count: number) => {
    const { length } = pods.page({ node: name }).entries;
    cluster.expect("the node index has exactly a node's pods", length === count, `${length} pods, not ${count}`);
  };
  const agent = world.life(name);
  const ports = { clock: agent.clock, turn: agent.turn, random: world.random(name), logger: loggerOf(agent) };
  await new SimulatedFleet({ ...ports, bus: cluster.bus.of(agent) }).add(name);
  const uid = await create(cluster, 'namespaces', { name });
  await create(cluster, CRDS, minimalObjects[CRDS]!.metadata!);
  await create(cluster, 'events', { name, namespace: 'default' });
  await client.create(
    ADDRESSES,
    reservationOf({ type: ADDRESSES, name: `10.96.1.${round}` }, { namespace: name, name }),
  );
  await new StoreNamespaceGuards(store).close('secrets', attemptGuardUid(name));
  await cluster.pass(0);
  expectOnNode(0);
  await create(cluster, 'pods', { name, namespace: name });
  const spec = { ...(minimalObjects['cronjobs.batch']!['spec'] as object), schedule: '0 0 29 2 *' };
  await create(cluster, 'cronjobs.batch', { name, namespace: name }, { spec });
  while (!pods.get(`${name}/${name}`)?.object['spec'].nodeName) await cluster.pass(0);
  expectOnNode(1);
  await client.delete('pods', `${name}/${name}`, { gracePeriodSeconds: 0 });
  const pending = { containers: [{ name: 'c', image: 'app' }], schedulerName: 'absent' };
  await create(cluster, 'pods', { name, namespace: name }, { spec: pending });
  expectOnNode(0);

  await client.delete(CRDS, minimalObjects[CRDS]!.metadata!.name);
  await client.delete('namespaces', name);
  while (await client.read('namespaces', name)) await cluster.pass(0);
  expectOnNode(0);
  agent.kill();
  await client.delete('nodes', name);
  await cluster.pass(0);
  // One key checks for changes of the clock.
  const depth = controllers.stats(controllerType('cronjob-controller'))[0]?.depth;
  cluster.expect('a deleted object has no delayed work', depth === 1, `the CronJob controller has ${depth} keys`);
  return uid;
}
