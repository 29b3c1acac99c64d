import test from 'ava';
import { ServerError } from '../../../../client/cluster-client.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { StackLock } from '../../../../compose/deploy/stack-lock.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { stubClient } from '../../../harness/stage/stub-client.js';

/** A server with one Lease, and commands whose connections can fail. */
function aCluster() {
  const clock = new ManualClock();
  const writers: string[] = [];
  let lease: any;
  let version = 0;
  const serve = (method: string, body: any) => {
    if (!lease && method !== 'POST') throw new ServerError({ code: 404 });
    if (method === 'GET') return lease;
    if ((body.preconditions ?? body.metadata).resourceVersion !== lease?.metadata.resourceVersion)
      throw new ServerError({ code: 409 });
    return (lease =
      method === 'DELETE' ? undefined : { ...body, metadata: { ...body.metadata, resourceVersion: `${++version}` } });
  };
  const command = (holder: string) => {
    const link = { loses: '' };
    const json = async (method: string, where: string, call?: any) => {
      if (link.loses === 'requests') throw new Error('no connection');
      if (link.loses === 'permission') throw new ServerError({ code: 403, message: 'leases is forbidden' });
      const result = where.includes('leases') ? serve(method, call?.body) : writers.push(holder);
      if (link.loses === 'responses') throw new Error('no response');
      return result;
    };
    const api = new StackApi(stubClient(json), 'shop');
    const lock = new StackLock(api, 'shop', {
      holder,
      clock,
      timeoutMs: 100_000,
      reporter: { progress() {}, warn() {} },
    });
    return { link, lock, write: () => api.request('PATCH', '/deployments/web') };
  };
  return {
    clock,
    writers,
    first: command('first'),
    second: command('second'),
    holder: () => lease?.spec.holderIdentity,
  };
}

test('a command waits as long as the holder renews its Lease', async (t) => {
  const { clock, first, second, holder } = aCluster();
  await first.lock.acquire();
  const waiting = second.lock.acquire();
  await clock.advance(60_000);
  t.is(holder(), 'first');
  await first.lock.release();
  await clock.advance(1_000);
  t.true(await waiting);
  await t.throwsAsync(first.write(), { message: /interrupted/ });
});

test("a command that was cut off writes nothing after another took over, and leaves the other's Lease", async (t) => {
  const { clock, first, second, writers, holder } = aCluster();
  await first.lock.acquire();
  first.link.loses = 'requests';
  const taken = second.lock.acquire().then(second.write);
  await clock.advance(20_000);
  await taken;
  first.link.loses = '';
  await t.throwsAsync(first.write(), { message: /another command has taken over/ });
  await first.lock.release();
  t.deepEqual([writers, holder()], [['second'], 'second']);
});

test('a command that may not take the Lease fails, and names the permission', async (t) => {
  const { first } = aCluster();
  first.link.loses = 'permission';
  await t.throwsAsync(first.lock.acquire(), {
    message: /^cannot lock stack shop: leases is forbidden.* delete leases.coordination.k8s.io in namespace shop/,
  });
});

for (const lost of ['requests', 'responses'])
  test(`a command that is alone goes on after an outage that lost its ${lost}`, async (t) => {
    const { clock, first, writers } = aCluster();
    await first.lock.acquire();
    first.link.loses = lost;
    await clock.advance(60_000);
    first.link.loses = '';
    await first.write();
    t.deepEqual(writers, ['first']);
  });
