/** The HostLeases contract. */
import type { TestFn } from 'ava';
import type { HostLeases } from '../../runtime/shards/host-leases.js';

export interface LeaseStage {
  readonly leases: HostLeases;
  /** Advances time for the leases. */
  readonly pass: (ms: number) => Promise<void>;
  readonly end: () => Promise<void>;
}

const TTL_MS = 60_000;

export function hostLeasesContract(test: TestFn, name: string, open: () => Promise<LeaseStage>): void {
  const promise = (title: string, holds: (stage: LeaseStage, t: import('ava').ExecutionContext) => Promise<void>) =>
    test(`${name}: ${title}`, async (t) => {
      const stage = await open();
      t.teardown(() => stage.end());
      await holds(stage, t);
    });

  promise('only acquired leases are live, each independently of the others', async ({ leases }, t) => {
    t.deepEqual(await leases.listLive(), []);
    await leases.acquire('a~1', TTL_MS);
    await leases.acquire('b~1', TTL_MS);
    t.deepEqual([...(await leases.listLive())].sort(), ['a~1', 'b~1']);
    await leases.release('a~1');
    t.deepEqual(await leases.listLive(), ['b~1']);
  });

  promise('a lease that is not renewed expires, and cannot be renewed afterwards', async ({ leases, pass }, t) => {
    await leases.acquire('a~1', TTL_MS);
    await pass(TTL_MS - 10_000);
    t.deepEqual(await leases.listLive(), ['a~1']);
    await pass(20_000);
    t.deepEqual(await leases.listLive(), []);
    t.false(await leases.renew('a~1', TTL_MS));
    t.deepEqual(await leases.listLive(), []);
  });

  promise('a renewal resets the TTL', async ({ leases, pass }, t) => {
    await leases.acquire('a~1', TTL_MS);
    for (let i = 0; i < 3; i++) {
      await pass(TTL_MS - 10_000);
      t.true(await leases.renew('a~1', TTL_MS));
    }
    t.deepEqual(await leases.listLive(), ['a~1']);
  });

  promise('renewing a lease that was never acquired does not create it', async ({ leases }, t) => {
    t.false(await leases.renew('a~1', TTL_MS));
    t.deepEqual(await leases.listLive(), []);
  });

  promise('an incarnation can acquire a lease only once, even after it has expired', async ({ leases, pass }, t) => {
    await leases.acquire('a~1', TTL_MS);
    await t.throwsAsync(leases.acquire('a~1', TTL_MS), { message: /a~1 has already been used/ });
    await pass(TTL_MS + 10_000);
    await t.throwsAsync(leases.acquire('a~1', TTL_MS), { message: /a~1 has already been used/ });
    await leases.acquire('a~2', TTL_MS);
    t.deepEqual(await leases.listLive(), ['a~2']);
  });

  promise('a release is immediate, final and idempotent', async ({ leases }, t) => {
    await leases.acquire('a~1', TTL_MS);
    await leases.release('a~1');
    await leases.release('a~1');
    await leases.release('never begun');
    t.false(await leases.renew('a~1', TTL_MS));
    t.deepEqual(await leases.listLive(), []);
  });

  promise(
    'a disconnected mark lasts for its own TTL, whether or not the lease is live',
    async ({ leases, pass }, t) => {
      await leases.acquire('a~1', TTL_MS);
      await leases.acquire('b~1', 3 * TTL_MS);
      t.deepEqual(await leases.listDisconnected(), []);
      await leases.markDisconnected('b~1', TTL_MS, 'hosts');
      t.deepEqual([await leases.listDisconnected(), await leases.listDisconnected('hosts')], [[], ['b~1']]);
      await leases.markDisconnected('a~1', 2 * TTL_MS);
      await leases.markDisconnected('b~1', TTL_MS);
      await leases.markDisconnected('b~1', 2 * TTL_MS);
      await pass(TTL_MS + 10_000);
      t.deepEqual(await leases.listLive(), ['b~1']);
      t.deepEqual([...(await leases.listDisconnected())].sort(), ['a~1', 'b~1']);
      await pass(TTL_MS);
      t.deepEqual(await leases.listDisconnected(), []);
      t.deepEqual(await leases.listLive(), ['b~1']);
    },
  );
}
