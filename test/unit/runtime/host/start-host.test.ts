import test from 'ava';
import { NoResponderError } from '../../../../bus/bus.js';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import type { Actor, ActorContext } from '../../../../runtime/actor/actor.js';
import { ResourceActor } from '../../../../actors/resources/resource-actor.js';
import { hostSharing } from '../../../../server/cluster/sharing.js';
import { BusDirectory } from '../../../../runtime/actor/bus-directory.js';
import type { ResourceBehaviour } from '../../../../runtime/host/resource-host.js';
import type { RunningHost } from '../../../../runtime/host/start-host.js';
import { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { Clock } from '../../../../runtime/process/clock.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { done } from '../../../../runtime/reconcile/controller.js';
import { ControllerShard } from '../../../../runtime/reconcile/controller-shard.js';
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import { MemoryHostLeases } from '../../../harness/stage/memory-host-leases.js';
import { type LeaseThread, renewWhileBusy } from '../../../../runtime/shards/shared-lease.js';
import { slotsOf } from '../../../../runtime/snapshots/slots.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import { StatusError } from '../../../../schemas/errors.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { ShardHost } from '../../../../server/cluster/shard-host.js';
import { createContainer } from '../../../../server/wiring/wiring.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const types = ['configmaps', 'echo', 'controller-tick'];
const shardCount = types.reduce((sum, type) => sum + slotsOf(type), 0);

class Echo implements Actor {
  constructor(private readonly context: ActorContext) {}

  async start(): Promise<void> {}

  who(): string {
    return this.context.token;
  }
}

function aCluster() {
  const clock = new ManualClock();
  const turn = new SystemTurn();
  const leases = new MemoryHostLeases(clock);
  const bus = new MemoryBus(clock);
  const isLiving = (incarnation: string) => leases.isAlive(incarnation);
  const store = new MemoryStore({ clock, turn, incarnation: 'server', isAlive: isLiving });
  const begin = async (name: string) => {
    const life = { isOn: true, receivesNoReplies: false };
    const ownClock: Clock = {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      after: (ms, fn) => clock.after(ms, () => life.isOn && fn()),
    };
    const roundTrip = async () => {
      if (life.receivesNoReplies) throw new NoResponderError('NATS is out of reach');
    };
    const own = new Proxy(bus, {
      get(target, member) {
        if (member === 'roundTrip') return roundTrip;
        const found: unknown = Reflect.get(target, member, target);
        return typeof found === 'function' ? found.bind(target) : found;
      },
    });
    const ports = { bus: own, store, clock: ownClock, random: new SystemRandom(), turn, logger: silentLogger };
    const leaseThread: LeaseThread = { watch: (lease) => void renewWhileBusy(lease, leases, ownClock) };
    const sharing = hostSharing(ports, { host: name, leases, leaseThread, isWatched: false });
    const container = createContainer({ ...ports, incarnation: name }, sharing);
    container.registerInstance(KindCatalog, new KindCatalog([kindByType('configmaps')!]));
    container.registerInstance<ResourceBehaviour>(ResourceActor, {
      handle: async (method, _message, context) => {
        if (method === 'count') {
          const n = Number((context.current?.object as { data?: { n?: string } } | undefined)?.data?.n ?? '0') + 1;
          const [namespace, objectName] = context.key.split('/') as [string, string];
          const metadata = { namespace, name: objectName, uid: 'u' };
          const next = { kind: 'ConfigMap', apiVersion: 'v1', metadata, data: { n: String(n) } };
          return ((await context.put(next as never, '')) as CacheEntry).revision;
        }
        if (method === 'break') throw new TypeError('a bug');
        await context.check();
        return (context.current as CacheEntry | undefined)?.revision;
      },
      guardError: () => new StatusError(409, 'Conflict', 'guard'),
      replayReply: (_method, { revision }) => revision,
    });
    const tick = { name: 'tick', concurrency: 1, start: async () => {}, reconcile: async () => done };
    const running = await container.resolve(ShardHost).join(sharing.membership, {
      actors: [{ type: 'echo', resident: ['main'], create: (context) => new Echo(context) }],
      controllers: [new ControllerShard(() => [tick])],
    });
    const host = { ...running, directory: container.resolve(BusDirectory) };
    return { host, kill: () => (life.isOn = false), hears: (hears: boolean) => (life.receivesNoReplies = !hears) };
  };
  return { clock, store, begin };
}

/** Advances by a fraction of a lease, in small steps so that many messages are exchanged. */
async function soon(clock: ManualClock): Promise<void> {
  for (let i = 0; i < 60; i++) await clock.advance(10);
}

const owned = ({ shards }: RunningHost) => shards.all().length;
const ask = (host: { readonly directory: BusDirectory }, method: string, id: string, name = 'default/a') =>
  host.directory.ask({ type: 'configmaps', name, method, message: {}, from: 'user', id, budgetMs: 9_000 });

test('the first host owns all shards at once, a second takes its share, and none is owned twice', async (t) => {
  const { clock, begin } = aCluster();
  const { host: first } = await begin('host-1');
  await soon(clock);
  t.is(owned(first), shardCount);
  const { host: second } = await begin('host-2');
  await clock.advance(3_000);
  t.true(owned(second) > 0);
  t.is(owned(first) + owned(second), shardCount);
});

test('a dead host is replaced within three seconds, and the new owner answers a repeat from the log', async (t) => {
  const { clock, begin } = aCluster();
  const { host: first, kill } = await begin('host-1');
  await clock.advance(200);
  const pending = ask(first, 'count', 'once');
  await clock.advance(100);
  const revision = await pending;
  const { host: second } = await begin('host-2');
  await clock.advance(3_000);
  kill();
  await clock.advance(3_000);
  t.is(owned(second), shardCount);
  const again = ask(second, 'count', 'once');
  const other = ask(second, 'count', 'twice');
  await clock.advance(500);
  t.is(await again, revision);
  t.is(await other, (revision as number) + 1);
});

test('a host that leaves releases all shards immediately, without waiting for its lease to expire', async (t) => {
  const { clock, begin } = aCluster();
  const { host: first } = await begin('host-1');
  const { host: second } = await begin('host-2');
  await clock.advance(4_000);
  t.true(owned(first) > 0 && owned(second) > 0);
  const leaving = first.leave();
  await soon(clock);
  await leaving;
  t.is(owned(second), shardCount);
  t.is(second.membership.leasesLost, 0);
});

test('a host that alone loses the bus hands over its shards in time, and regains them on reconnect', async (t) => {
  const { clock, begin } = aCluster();
  const { host: first, hears } = await begin('host-1');
  const { host: second } = await begin('host-2');
  await clock.advance(4_000);
  const [share, life] = [owned(first), first.membership.incarnation];
  t.true(share > 0 && share < shardCount);
  hears(false);
  await clock.advance(1_000);
  t.is(owned(first), share, 'a brief outage moves no shards');
  await clock.advance(3_000);
  t.is(owned(first), 0);
  t.is(owned(second), shardCount);
  await clock.advance(10_000);
  t.is(owned(second), shardCount);
  hears(true);
  await clock.advance(3_000);
  t.is(owned(first), share);
  t.not(first.membership.incarnation, life);
  t.is(first.membership.leasesLost, 0);
});

test('hosts keep their shards if all of them lose the bus, or if no other host is left', async (t) => {
  const { clock, begin } = aCluster();
  const { host: first, hears: firstHears } = await begin('host-1');
  const { host: second, hears: secondHears, kill } = await begin('host-2');
  await clock.advance(4_000);
  const share = owned(first);
  firstHears(false);
  await clock.advance(400);
  secondHears(false);
  await clock.advance(20_000);
  t.deepEqual([owned(first), owned(second)], [share, shardCount - share]);
  kill();
  await clock.advance(5_000);
  t.is(owned(first), shardCount);
});

test('a message that crashed an actor keeps failing on that host, while other messages succeed', async (t) => {
  const { clock, begin } = aCluster();
  const { host } = await begin('host-1');
  await clock.advance(200);
  for (const pauseMs of [0, 30_000]) {
    await clock.advance(pauseMs);
    const answer = t.throwsAsync<StatusError>(ask(host, 'break', 'poison') as Promise<never>);
    await clock.advance(100);
    t.is((await answer)?.code, 500);
  }
  const other = ask(host, 'read', 'x');
  await clock.advance(100);
  t.is(await other, undefined);
});

test('a generation bump voids all claims, and the host promptly reclaims its shards with new tokens', async (t) => {
  const { clock, store, begin } = aCluster();
  const { host } = await begin('host-1');
  await clock.advance(3_000);
  store.reopen('server-2', false);
  const answer = ask(host, 'count', 'x');
  await clock.advance(1_500);
  t.is(typeof (await answer), 'number');
  t.is(owned(host), shardCount);
  t.true(host.shards.all().every(([, , token]) => token.storeGeneration > 0));
});
