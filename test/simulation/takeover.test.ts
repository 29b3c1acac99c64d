import test from 'ava';
import { STANDBY_PODS_MIN } from '../../actors/scheduler/scheduler-standby.js';
import type { FullHost } from './full/full-host.js';
import type { FullWorld } from './full/full-world.js';
import { NAMESPACES, rollOut, runWithoutFaults, until } from './full/many-namespaces.js';

const shardsOf = ({ running }: FullHost): string[] => running!.shards.all().map(([type, slot]) => `${type}#${slot}`);

/** Returns a function that tells how many pods the hosts have loaded from the store since. */
function countPodsRead(cluster: FullWorld): () => number {
  const store = cluster.server.truth;
  const load = store.load.bind(store);
  let podsRead = 0;
  store.load = async function* (type, ...selection) {
    for await (const page of load(type, ...selection)) {
      if (type === 'pods') podsRead += page.length;
      yield page;
    }
  };
  return () => podsRead;
}

/** Kills the host with the most pod shards, and counts what the others do. */
async function killOneHost(cluster: FullWorld) {
  await rollOut(cluster, 'POST', 1);
  const podShards = (host: FullHost): number => shardsOf(host).filter((shard) => shard.startsWith('pods#')).length;
  const [victim, ...survivors] = [...cluster.hosts.values()].sort((a, b) => podShards(b) - podShards(a));
  const victimsPods = victim!.caches!.loaded('pods')!.size;
  const before = survivors.map(shardsOf);
  const podsRead = countPodsRead(cluster);
  victim!.kill();
  await cluster.sleep(15_000);
  const counts = { podsRead: podsRead(), victimsPods };
  const handedOver = survivors.flatMap((host, i) => {
    const kept = new Set(shardsOf(host));
    return before[i]!.filter((shard) => !kept.has(shard));
  });
  await rollOut(cluster, 'PUT', 2);
  await until(cluster, async () => (await cluster.misplaced(survivors.map(({ name }) => name))).length === 0);
  return { ...counts, handedOver };
}

test("after a host's death, the others keep their shards, read only its pods, and even out later", async (t) => {
  const { podsRead, victimsPods, handedOver } = await runWithoutFaults(4, killOneHost);
  t.deepEqual(handedOver, []);
  t.true(victimsPods < 0.7 * NAMESPACES.length);
  // A pod's namespace and its node may go to different hosts.
  t.true(podsRead > 0 && podsRead <= 1.3 * victimsPods, `${podsRead} pods were read for ${victimsPods}`);
});

const runsScheduler = ({ running }: FullHost): boolean => running!.actors.names('auctioneer').length > 0;

/** The store reports a large cluster, whose pods would take minutes to simulate. */
async function killSchedulersHost(cluster: FullWorld) {
  const countIndexed = async (type: string) =>
    type === 'pods' ? { total: STANDBY_PODS_MIN, inNamespace: STANDBY_PODS_MIN } : undefined;
  Object.assign(cluster.server.truth, { countIndexed });
  await rollOut(cluster, 'POST', 1);
  await cluster.sleep(16_000);
  const hosts = [...cluster.hosts.values()];
  const victim = hosts.find(runsScheduler)!;
  const survivors = hosts.filter((host) => host !== victim);
  const standbys = survivors.filter(({ caches }) => caches!.loaded('pods')!.size === NAMESPACES.length);
  victim.kill();
  await rollOut(cluster, 'PUT', 2);
  return { standbys: standbys.map(({ name }) => name), successor: survivors.find(runsScheduler)!.name };
}

test("in a large cluster, one more host follows all pods, and it succeeds the scheduler's host", async (t) => {
  const { standbys, successor } = await runWithoutFaults(4, killSchedulersHost);
  t.deepEqual(standbys, [successor]);
});

async function outliveEvent(cluster: FullWorld) {
  const events = '/api/v1/namespaces/default/events';
  const gateway = cluster.gateways[0]!;
  const involvedObject = { kind: 'Pod', namespace: 'default', name: 'web' };
  const isStored = (name: string): boolean => cluster.audit.history.current('events').has(`default/${name}`);
  for (const name of ['once', 'again']) await gateway.request('POST', events, { metadata: { name }, involvedObject });
  const lastTimestamp = '2999-01-01T00:00:00Z';
  await gateway.request('PUT', `${events}/again`, { metadata: { name: 'again' }, involvedObject, lastTimestamp });
  const inMemory = [...cluster.hosts.values()].flatMap(({ running }) => [...running!.resources.owned('events')]);
  for (const { life } of cluster.hosts.values()) life!.clockOffsetMs = 61 * 60_000;
  await until(cluster, () => !isStored('once'));
  await cluster.sleep(31_000);
  return { inMemory, isKept: isStored('again') };
}

test('hosts leave Events to the store, and still update and expire them', async (t) => {
  t.deepEqual(await runWithoutFaults(2, outliveEvent), { inMemory: [], isKept: true });
});

async function deleteNamespaceWithEvent(cluster: FullWorld) {
  const gateway = cluster.gateways[0]!;
  const stored = (type: string): string[] => [...cluster.audit.history.current(type).keys()];
  for (const namespace of ['doomed', 'spared']) {
    await gateway.request('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    const event = { metadata: { name: 'seen' }, involvedObject: { kind: 'Pod', namespace, name: 'web' } };
    await gateway.request('POST', `/api/v1/namespaces/${namespace}/events`, event);
  }
  await until(cluster, () => cluster.server.index!.isComplete('events'));
  await gateway.request('DELETE', '/api/v1/namespaces/doomed');
  await until(cluster, () => !stored('namespaces').includes('doomed'));
  const followers = [...cluster.hosts.values()].filter(({ caches }) => caches!.loaded('events'));
  return {
    followers: followers.map(({ name }) => name),
    left: stored('events').filter((key) => key.endsWith('/seen')),
  };
}

test("a namespace's Events are deleted with it, and no host follows all Events for that", async (t) => {
  t.deepEqual(await runWithoutFaults(2, deleteNamespaceWithEvent, { hasIndex: true }), {
    followers: [],
    left: ['spared/seen'],
  });
});
