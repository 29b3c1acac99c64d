import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { AdminRequests } from '../../../../runtime/admin/admin-requests.js';
import { HostQueries } from '../../../../runtime/admin/host-queries.js';
import { pick } from '../../../../runtime/admin/selector.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** One responding host, which owns the shard of every actor while `state.isOwner` is true. */
function aCluster(living = ['h1']) {
  const clock = new ManualClock();
  const bus = new MemoryBus(clock);
  const state = { isOwner: false };
  const types = [
    { type: 'pods', kind: 'resource' },
    { type: 'controller-job-controller', kind: 'controller' },
  ];
  const host = bus.serveGather('hosts', async ({ method }) => {
    if (method === 'report') return { host: 'h1', living, types };
    return state.isOwner ? { kind: 'resource', host: 'h1', epoch: 2 } : { kind: 'elsewhere' };
  });
  const queries = new HostQueries(new AdminRequests(bus, { uuid: () => 'id' }), clock, 'hosts', 'no host responds');
  return { clock, state, host, queries };
}

test('an actor whose shard was just killed is reported once the shard has an owner again', async (t) => {
  const { clock, state, queries } = aCluster();
  const report = queries.actor('pods/default/web');
  await clock.advance(1_000);
  state.isOwner = true;
  await clock.advance(1_000);
  t.like(await report, { host: 'h1', epoch: 2 });
});

test('a valid address without an owner is unavailable, and only an invalid one gets the syntax', async (t) => {
  const { clock, queries } = aCluster();
  for (const address of ['pods/default/web', 'job-controller']) {
    const failed = t.throwsAsync(queries.actor(address), { code: 503, message: /it is being claimed again/ });
    await clock.advance(10_000);
    await failed;
  }
  for (const address of ['nothing', 'pods', 'pods/', 'cats/tom', ''])
    await t.throwsAsync(queries.actor(address), { code: 404, message: /use TYPE\/NAMESPACE\/NAME/ });
});

test('a host that holds a lease but does not answer, as one of an earlier release, is named', async (t) => {
  const { queries, host } = aCluster(['h1', 'old']);
  t.deepEqual((await queries.hosts()).silent, ['old']);
  await t.throwsAsync(queries.actor('pods/default/web'), { code: 503, message: /no response from old/ });
  host.unsubscribe();
  await t.throwsAsync(queries.hosts(), { code: 503, message: 'no host responds' });
});

test('the parts of a selector match in order and do not overlap', (t) => {
  const first = { next: () => 0 };
  t.is(pick(['aba', 'abba'], 'ab*ba', 'host', first), 'abba');
  t.is(pick(['a-c-b', 'a-b-c'], '*b*c*', 'host', first), 'a-b-c');
});
