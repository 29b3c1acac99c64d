import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { adminHostSubject, adminSubject, apiAdminSubject } from '../../../../bus/subjects.js';
import type { ActorContext, RemoteActor } from '../../../../runtime/actor/actor.js';
import { ActorHost } from '../../../../runtime/host/actor-host.js';
import { type HostAdminDependencies, HostAdmin } from '../../../../runtime/host/admin.js';
import { AdminRequests } from '../../../../runtime/admin/admin-requests.js';
import { ClusterFaults } from '../../../../runtime/admin/cluster-faults.js';
import { gatewayChannel } from '../../../../runtime/admin/fault-channel.js';
import { HostQueries } from '../../../../runtime/admin/host-queries.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { StatusError } from '../../../../schemas/errors.js';
import { AdminFaults } from '../../../../runtime/host/admin-faults.js';
import { ControllerHost } from '../../../../runtime/host/controller-host.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import type { Controller } from '../../../../runtime/reconcile/controller.js';
import { ControllerShard } from '../../../../runtime/reconcile/controller-shard.js';
import { OwnedShards } from '../../../../runtime/shards/owned-shards.js';
import { Placement } from '../../../../runtime/shards/placement.js';
import { MemoryStore } from '../../../../runtime/snapshots/memory-store.js';
import type { HostReport, OwnedActorReport } from '../../../../schemas/messages/admin.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

/** A host with an auctioneer, one controller and one resource type that has no objects. */
async function aHost(moreTypes: readonly string[] = []) {
  const clock = new ManualClock();
  const bus = new MemoryBus(clock);
  const shards = new OwnedShards(new MemoryStore({ clock, turn: new SystemTurn(), incarnation: 'a' }), 'a');
  await shards.claimAll(['auctioneer', 'controller-job-controller', 'pods', ...moreTypes]);
  const actors = new ActorHost(
    { bus, shards, clock, logger: silentLogger },
    (_type, name) => ({ name }) as ActorContext,
  );
  const made = { actors: 0, controllers: 0 };
  await actors.serve({ type: 'auctioneer', resident: ['main'], create: () => ({ stop: () => void made.actors++ }) });
  const controllers = new ControllerHost({
    clock,
    logger: silentLogger,
    shards: [new ControllerShard(() => [{ name: 'job-controller' } as Controller])],
    run: () => ({
      start: async () => void made.controllers++,
      stop: () => {},
      stats: () => [{ name: 'job-controller', depth: 5, backlog: 3, runs: 9, lastError: 'default/a: no' }],
    }),
  });
  await controllers.open('controller-job-controller');
  const commits = { commits: 0 };
  const host = {
    placement: new Placement(new Map()),
    shards,
    actors,
    controllers,
    commits,
    membership: {
      host: 'h1',
      incarnation: 'h1~1',
      mayAct: () => true,
      isLeaving: false,
      leasesLost: 0,
      eligibleHosts: () => ['h2', 'h1'],
    },
    resources: {
      pending: 2,
      failures: new Map(),
      owned: () => [],
      states: () => undefined,
      mailboxes: () => new Map([['pods/default/web', 2]]),
    },
    claims: { claimed: 7 },
  } as unknown as HostAdminDependencies['host'];
  const admin = new HostAdmin({ bus, clock, host, resourceTypes: () => ['pods'], pid: 42 });
  admin.start();
  const ask = (subject: string, method: string, message: unknown = {}) =>
    bus.ask(subject, { id: '', address: 'hosts', method, message, budgetMs: 1_000, from: 'system' });
  return { clock, bus, host, admin, commits, made, ask };
}

test('a host reports its shards, active actors and queue depths', async (t) => {
  const { ask } = await aHost();
  const report = (await ask(adminHostSubject('h1'), 'report')) as HostReport;
  t.deepEqual([report.host, report.pid, report.claimed, report.pending], ['h1', 42, 7, 2]);
  t.deepEqual(report.living, ['h1', 'h2']);
  t.deepEqual(
    report.types.map(({ type, kind, slots, shards }) => [type, kind, slots, shards.length]),
    [
      ['auctioneer', 'interleaving', 8, 8],
      ['controller-job-controller', 'controller', 1, 1],
      ['pods', 'resource', 64, 64],
    ],
  );
  const living = report.types.flatMap(({ shards }) => shards.flatMap((shard) => shard.living));
  t.deepEqual(
    living.map(({ address, waiting, lastError }) => [address, waiting, lastError]),
    [
      ['auctioneer/main', 0, undefined],
      ['job-controller', 3, 'default/a: no'],
    ],
  );
});

test("a host lists its links' agents, and a pattern selects only one that can be killed", async (t) => {
  const { bus, host, admin } = await aHost(['node-link']);
  const refuse = () => Promise.reject(new StatusError(409, 'Conflict', 'it is starting'));
  const remotes: Record<string, RemoteActor> = {
    a: { status: () => ({ restarts: 0, isDown: true }), kill: refuse },
    b: { status: () => ({ restarts: 0, isDown: true }), kill: refuse },
    c: { status: () => ({ restarts: 3, isDown: false }), kill: async () => {} },
    d: { status: () => ({ restarts: 0, isDown: false }), kill: refuse },
  };
  await host.actors.serve({
    type: 'node-link',
    remoteType: 'node-agent',
    resident: Object.keys(remotes),
    create: ({ name }) => ({ remote: remotes[name]! }),
  });
  Object.assign(host.membership, { eligibleHosts: () => ['h1'] });
  const requests = new AdminRequests(bus, new SystemRandom());
  const queries = new HostQueries(requests, new ManualClock(), apiAdminSubject, 'no host');
  const faults = new ClusterFaults(queries, gatewayChannel(requests, queries));
  const kill = (select: string) => faults.inject({ kind: 'kill', what: 'actor', select }, { next: () => 0 });
  t.like(await queries.search({ search: 'node-agent', limit: 10 }), {
    actors: [{ address: 'node-agent/a' }, { isDown: true }, { address: 'node-agent/c', restarts: 3, isDown: false }],
  });
  t.like(await kill('node-agent/*'), { name: 'node-agent/c' });
  await t.throwsAsync(kill('node-agent/d'), { message: 'cannot kill node-agent/d: it is starting' });
  await t.throwsAsync(kill('node-agent/b'), { message: 'cannot kill node-agent/b: it is not running' });
  await kill('node-link/c');
  t.like(admin.reports.actor('node-agent/c'), { isLiving: false, lastError: 'unknown: its link is restarting' });
});

test('the commit rate is averaged over the last ten seconds', async (t) => {
  const { clock, admin, commits } = await aHost();
  commits.commits = 1_000;
  for (let i = 0; i < 20; i++) {
    await clock.advance(1_000);
    commits.commits += 50;
  }
  t.is(admin.report().commitsPerSecond, 55);
  admin.stop();
  t.is(clock.nextMs(), undefined, 'no timer remains after stop');
});

test('a host reports on a single actor, and finds a controller by either of its names', async (t) => {
  const { ask, bus } = await aHost();
  const shown = async (address: string) =>
    (await ask(adminHostSubject('h1'), 'actor', { address })) as OwnedActorReport;
  t.like(await shown('auctioneer/main'), { kind: 'interleaving', host: 'h1', isLiving: true, epoch: 1, restarts: 0 });
  t.like(await shown('auctioneer/other'), { kind: 'interleaving', isLiving: false });
  for (const name of ['job-controller', 'controller-job-controller'])
    t.like(await shown(name), { kind: 'controller', shard: 'controller-job-controller#0', waiting: 3 });
  t.like(await shown('pods/default/web'), { kind: 'resource', waiting: 2, isLiving: true, state: 'absent' });
  for (const nothing of ['bidder/main', 'pods/', 'nothing', ''])
    t.is((await shown(nothing)).kind as string, 'elsewhere');
  await t.throwsAsync(ask(adminHostSubject('h1'), 'actor'), { message: 'an actor address is required' });
  await t.throwsAsync(ask(adminHostSubject('h1'), 'kill'), { message: /unknown admin method kill/ });
  const ask2 = { id: '', address: 'hosts', method: 'report', message: {}, budgetMs: 1_000, from: 'system' } as const;
  t.is((await bus.gather(adminSubject, ask2, 1)).length, 1);
});

test('a killed actor or controller is restarted, and a killed shard is dropped immediately', async (t) => {
  const { clock, host, admin, made } = await aHost();
  const faults = new AdminFaults(host);
  t.deepEqual(await faults.killActor('auctioneer/main'), { isDone: true, what: 'h1: auctioneer/main killed' });
  t.is(made.actors, 1, 'the instance was stopped');
  t.like(admin.reports.actor('auctioneer/main'), { restarts: 1, lastError: 'killed by an operator' });
  t.false((await faults.killActor('auctioneer/main')).isDone, 'the actor has not restarted yet');
  await clock.advance(5_000);
  t.true((await faults.killActor('auctioneer/main')).isDone);
  t.deepEqual(await faults.killActor('job-controller'), { isDone: true, what: 'h1: job-controller restarted' });
  await settle();
  t.is(made.controllers, 2);
  t.like(admin.reports.actor('job-controller'), { restarts: 1 });
  t.deepEqual(faults.killShard('pods', 3), { isDone: true, what: 'h1: pods#3 dropped at epoch 1' });
  t.is(host.shards.token('pods', 3), undefined);
  t.deepEqual(faults.killShard('pods', 3), { isDone: false, what: 'h1: pods#3 is not on this host' });
  t.false((await faults.killActor('bidder/main')).isDone);
});

test('repeated kills do not lengthen the backoff, and only gateways can request them', async (t) => {
  const { clock, admin, bus, ask } = await aHost();
  const message = { address: 'auctioneer/main' };
  const kill = { id: '', address: 'hosts', method: 'killActor', message, budgetMs: 1_000, from: 'system' } as const;
  for (let i = 0; i < 12; i++) {
    t.like(await bus.gather(apiAdminSubject, kill, 1), [{ answer: { isDone: true } }]);
    t.like(admin.reports.actor(message.address), { isLiving: false });
    await clock.advance(100);
  }
  await t.throwsAsync(ask(adminHostSubject('h1'), 'killActor', message), { message: /unknown admin method/ });
});
