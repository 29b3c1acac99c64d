import test from 'ava';
import type { FullHost } from './full/full-host.js';
import type { FullWorld } from './full/full-world.js';
import { NAMESPACES, rollOut, runWithoutFaults, until } from './full/many-namespaces.js';

const shardsOf = ({ running }: FullHost): string[] => running!.shards.all().map(([type, slot]) => `${type}#${slot}`);

/** Kills the host with the most pod shards, and counts what the others do. */
async function killOneHost(cluster: FullWorld) {
  await rollOut(cluster, 'POST', 1);
  const podShards = (host: FullHost): number => shardsOf(host).filter((shard) => shard.startsWith('pods#')).length;
  const [victim, ...survivors] = [...cluster.hosts.values()].sort((a, b) => podShards(b) - podShards(a));
  const victimsPods = victim!.caches!.loaded('pods')!.size;
  const before = survivors.map(shardsOf);
  const store = cluster.server.truth;
  const load = store.load.bind(store);
  let podsRead = 0;
  store.load = async function* (type, ...selection) {
    for await (const page of load(type, ...selection)) {
      if (type === 'pods') podsRead += page.length;
      yield page;
    }
  };
  victim!.kill();
  await cluster.sleep(15_000);
  const counts = { podsRead, victimsPods };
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
