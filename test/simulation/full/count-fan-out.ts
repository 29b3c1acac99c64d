/**
 * Counts what one write costs in a cluster without faults: the encoded bytes that the bus delivers, including all
 * background traffic, and the batches that the store commits. `npm run check -- fan-out` counts the same on real
 * servers.
 */
import { encode } from '../../../bus/codec.js';
import { cache as limits } from '../../../schemas/limits.js';
import { World } from '../../../simulator/world/world.js';
import { FullWorld } from './full-world.js';

const PATH = '/api/v1/namespaces/default/configmaps';
const IN_FLIGHT_PER_GATEWAY = 64;
const WRITES = 1_024;
/** What NATS and the envelope add to a message: `MSG`, the cluster's prefix, a subscription ID and the length. */
const EVENT_OVERHEAD_BYTES = 30;

export interface FanOut {
  readonly bytesPerWrite: number;
  readonly batchesPerWrite: number;
}

/** Counts without a watcher, and then with one. There are as many gateways as hosts. */
export async function countFanOut(hosts: number): Promise<{ unwatched: FanOut; watched: FanOut; events: number }> {
  const world = new World(1);
  const cluster = new FullWorld(world, { hosts, gateways: hosts, machines: 0 });
  let result: Awaited<ReturnType<typeof countFanOut>> | undefined;
  story(cluster).then(
    (counted) => (result = counted),
    (error: Error) => world.fail(error),
  );
  await world.run(() => result !== undefined);
  if (!result) throw world.failure ?? new Error('the simulation stopped early');
  return result;
}

async function story(cluster: FullWorld) {
  cluster.faults.isQuiet = true;
  cluster.startAll();
  while (!cluster.gateways.every(({ isReady }) => isReady) || (await cluster.misplaced()).length > 0)
    await cluster.sleep(500);
  // A gateway follows ConfigMaps from its start, until this many have changed.
  await create(cluster, 'warm-up', limits.unreadChangesMin + 100, '');
  const unwatched = await count(cluster, 'unwatched');
  let events = 0;
  const { body } = (await cluster.gateways[0]!.request('GET', `${PATH}?limit=1`)) as { body: { metadata: object } };
  const { resourceVersion } = body.metadata as { resourceVersion: string };
  await cluster.gateways[0]!.watch(`${PATH}?watch=1&resourceVersion=${resourceVersion}`, (bytes) => {
    events += Buffer.from(bytes).toString().split('\n').length - 1;
  });
  await cluster.sleep(10);
  const watched = await count(cluster, 'watched');
  await cluster.sleep(100);
  return { unwatched, watched, events };
}

async function count(cluster: FullWorld, prefix: string): Promise<FanOut> {
  const batchesBefore = cluster.server.batches;
  let bytes = 0;
  cluster.bus.onDelivery = (subject, message) => {
    // Requests and replies share messages on NATS, so only their contents count.
    const isEvent = subject !== 'reply' && !subject.startsWith('ask.');
    bytes += encode(message).length + (isEvent ? subject.length + EVENT_OVERHEAD_BYTES : 0);
  };
  await create(cluster, prefix, WRITES, 'x'.repeat(2_000));
  cluster.bus.onDelivery = undefined;
  return { bytesPerWrite: bytes / WRITES, batchesPerWrite: (cluster.server.batches - batchesBefore) / WRITES };
}

async function create({ gateways }: FullWorld, prefix: string, total: number, value: string): Promise<void> {
  let sent = 0;
  const client = async (index: number) => {
    while (sent < total) {
      const object = {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `${prefix}-${sent++}` },
        data: { value },
      };
      const answer = await gateways[index % gateways.length]!.request('POST', PATH, object);
      if (answer.kind !== 'answered' || answer.code !== 201)
        throw new Error(`create failed: ${JSON.stringify(answer)}`);
    }
  };
  await Promise.all(Array.from({ length: gateways.length * IN_FLIGHT_PER_GATEWAY }, (_, index) => client(index)));
}
