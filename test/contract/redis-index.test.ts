/** The index through which Redis reads a part of a type. */
import test, { type ExecutionContext } from 'ava';
import { storeAclRules } from '../../runtime/snapshots/redis/redis-acl.js';
import { buildIndex } from '../../runtime/snapshots/redis/redis-index.js';
import { typeTag } from '../../runtime/snapshots/redis/redis-keys.js';
import type { RedisStore } from '../../runtime/snapshots/redis-store.js';
import type { OwnerToken } from '../../runtime/snapshots/snapshot-store.js';
import { mayContain, namespaceRouteOf, nodeRouteOf, type StorePart } from '../../runtime/snapshots/store-part.js';
import { SeededRandom } from '../../simulator/world/seeded-random.js';
import { waitFor } from '../harness/deadlines.js';
import { whyNoRedis } from '../harness/cluster/redis-server.js';
import { skipIf } from '../harness/skip-if.js';
import { openStore, startRedis } from './redis-stage.js';
import { del, loadAll, marker, owned, put, revisionOf, TYPE } from './store-entries.js';

const withRedis = skipIf(whyNoRedis(), test);
const TAG = typeTag('test', TYPE);
/** Some are prefixes of others. */
const NAMESPACES = ['a', 'a-b', 'a0', 'shop', 'shops'];
const NODES = ['n1', 'n2', 'n3', 'n4'];
const PARTS: readonly StorePart[] = [
  ...NAMESPACES.map((namespace) => ({ namespace })),
  ...NODES.map((node) => ({ nodeRoutes: [nodeRouteOf(node)] })),
  { namespaceRoutes: ['a', 'shop'].map(namespaceRouteOf), nodeRoutes: [nodeRouteOf('n1')] },
  { namespaceRoutes: NAMESPACES.map(namespaceRouteOf), skips: (key) => key.endsWith('1') },
  {},
];

const selectablesOf = (node: string) => ({
  fields: { 'status.phase': 'Pending', ...(node && { 'spec.nodeName': node }) },
});

/** Creates, binds, updates and deletes pods. */
class Writer {
  readonly #pods = new Map<string, { revision: number; node: string }>();
  readonly #random = new SeededRandom(1);

  constructor(
    private readonly store: RedisStore,
    public token: OwnerToken,
  ) {}

  async change(times: number): Promise<void> {
    for (let i = 0; i < times; i++) {
      const key = `${this.#random.pick(NAMESPACES)}/pod-${this.#random.between(0, 7)}`;
      const pod = this.#pods.get(key);
      if (pod && this.#random.chance(0.3)) await this.#delete(key, pod.revision);
      else await this.#put(key, pod?.node || this.#random.pick(['', '', ...NODES]));
    }
  }

  async #delete(key: string, revision: number): Promise<void> {
    await revisionOf(this.store, del(this.token, key, revision));
    this.#pods.delete(key);
  }

  async #put(key: string, node: string): Promise<void> {
    const before = this.#pods.get(key);
    const more = { selectables: selectablesOf(node), ...(before && { previous: selectablesOf(before.node) }) };
    const body = JSON.stringify({ spec: { nodeName: node || undefined } });
    const revision = await revisionOf(this.store, put(this.token, key, before?.revision ?? 0, body, more));
    this.#pods.set(key, { revision, node });
  }
}

/** The store has only the permissions of a host. */
async function start(t: ExecutionContext) {
  const acl = ['user default on nopass ~* &* +@all', `user host on >s3cret ${storeAclRules('test', 'host').join(' ')}`];
  const server = await startRedis(t, { acl });
  const store = await openStore(t, server, { username: 'host', password: 's3cret', limits: { pageEntriesMax: 4 } });
  return { server, store, writer: new Writer(store, await owned(store, 'test~1')) };
}

async function keysOf(store: RedisStore, part: StorePart): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of store.load(TYPE, undefined, part)) keys.push(...page.map(({ key }) => key));
  return keys.sort();
}

/** Without a complete index, a load yields all objects. */
async function checkParts(t: ExecutionContext, store: RedisStore, isIndexed: boolean): Promise<void> {
  const all = await loadAll(store);
  const isUnfiltered = (part: StorePart): boolean => !isIndexed && Object.keys(part).length > 0;
  for (const part of PARTS) {
    const expected = all
      .filter(({ key, bytes }) => isUnfiltered(part) || mayContain(part, key, bytes))
      .map(({ key }) => key);
    t.deepEqual(await keysOf(store, part), expected, JSON.stringify(part));
  }
  const counts = { total: all.length, inNamespace: all.filter(({ key }) => key.startsWith('a/')).length };
  t.deepEqual(await store.countIndexed(TYPE, 'a', 100), isIndexed ? counts : undefined);
}

/** Builds the index, and calls `beforeStep` before each of its writes. */
function buildWith(store: RedisStore, beforeStep: () => Promise<void>): Promise<void> {
  return buildIndex({
    type: TYPE,
    scan: () => store.load(TYPE),
    async write(script, args) {
      await beforeStep();
      return store.run(script, TAG, [(await store.reader()).runId, ...args]);
    },
  });
}

withRedis('an index that is built during writes selects exactly the part, also after later writes', async (t) => {
  const { store, writer } = await start(t);
  await writer.change(60);
  await checkParts(t, store, false);
  await buildWith(store, () => writer.change(3));
  await checkParts(t, store, true);
  await writer.change(100);
  await revisionOf(store, marker(writer.token));
  await checkParts(t, store, true);
});

withRedis('a build that is killed at any step is not used, and the next one completes it', async (t) => {
  const { server, store, writer } = await start(t);
  await writer.change(30);
  for (let lastStep = 0, isKilled = true; isKilled; lastStep++) {
    await server.control.del(`${TAG}:index-state`);
    let steps = 0;
    const step = () => (steps++ === lastStep ? Promise.reject(new Error('killed')) : writer.change(1));
    isKilled = await buildWith(store, step).then(() => false, Boolean);
    await checkParts(t, store, !isKilled);
    await store.ensureIndex(TYPE);
    await checkParts(t, store, true);
  }
});

withRedis('a commit that does not update the index, as by an earlier release, invalidates it', async (t) => {
  const { server, store, writer } = await start(t);
  await writer.change(30);
  await store.ensureIndex(TYPE);
  await server.control.rename(`${TAG}:index-state`, 'hidden');
  await writer.change(20);
  await server.control.rename('hidden', `${TAG}:index-state`);
  await writer.change(5);
  await checkParts(t, store, false);
  await store.ensureIndex(TYPE);
  await checkParts(t, store, true);
});

withRedis('an index survives a restart of Redis, but a build starts over', async (t) => {
  const { server, store, writer } = await start(t);
  const restart = async (): Promise<void> => {
    const { runId } = await store.reader();
    await server.restart();
    await waitFor(async () => store.connected && (await store.reader().catch(() => ({ runId }))).runId !== runId);
    await store.bumpGeneration([TYPE], 0);
    writer.token = await owned(store, 'test~1');
  };
  await writer.change(30);
  let steps = 0;
  await buildWith(store, async () => (steps++ === 1 ? restart() : undefined));
  await checkParts(t, store, false);
  await store.ensureIndex(TYPE);
  await restart();
  await writer.change(30);
  await checkParts(t, store, true);
});

withRedis('an encrypted pod is on the route of every node, and a long range is read in pages', async (t) => {
  const server = await startRedis(t);
  const store = await openStore(t, server);
  const token = await owned(store, 'test~1');
  await store.ensureIndex(TYPE);
  for (let batch = 0; batch < 10; batch++)
    await store.commit(
      TYPE,
      Array.from({ length: 110 }, (_, i) => put(token, `a/${batch}-${i}`, 0, 'k8s:enc:aesgcm:v1:key')),
    );
  t.is(new Set(await keysOf(store, { nodeRoutes: [3] })).size, 1_100);
  t.deepEqual(await keysOf(store, { namespace: 'b' }), []);
  t.deepEqual(await store.countIndexed(TYPE, 'a', 10), { total: 1_100, inNamespace: 10 });
});
