import test from 'ava';
import { AccessLease } from '../../../../gateway/access/access-lease.js';
import type { ResourceCache } from '../../../../runtime/views/resource-cache.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function stage() {
  const clock = new ManualClock();
  const reads: (() => void)[] = [];
  const cache = { fresh: () => new Promise<void>((resolve) => void reads.push(resolve)) } as ResourceCache;
  const lease = new AccessLease({ loaded: (type) => (type === 'serviceaccounts' ? cache : undefined) }, clock);
  /** Starts a request and tracks whether it may proceed to authorization. */
  const request = () => {
    const waits = lease.held();
    const state = { isLetOn: !waits };
    void waits?.then(() => (state.isLetOn = true));
    return state;
  };
  const answer = (read: number) => {
    reads[read]!();
    return clock.advance(0);
  };
  return { clock, reads, lease, request, answer };
}

test('a request waits for the store only if the lease has expired, and the lease is renewed early', async (t) => {
  const { clock, reads, request, answer } = stage();
  const first = request();
  t.false(first.isLetOn);
  await answer(0);
  t.true(first.isLetOn);
  await clock.advance(49);
  t.deepEqual([request().isLetOn, reads.length], [true, 1]);
  await clock.advance(50);
  t.deepEqual([request().isLetOn, request().isLetOn, reads.length], [true, true, 2]);
  await clock.advance(1);
  t.false(request().isLetOn);
});

test('the lease counts from when a slow read started, since a permission may be revoked meanwhile', async (t) => {
  const { clock, lease, request, answer } = stage();
  const early = request();
  const revoked = lease.waitForExpiry();
  await clock.advance(100);
  await revoked;
  const late = request();
  await answer(0);
  t.deepEqual([early.isLetOn, late.isLetOn, request().isLetOn], [true, false, false]);
  await answer(1);
  t.true(late.isLetOn);
});

test('without the store, the first request waits a second, the next do not, and a much later one does', async (t) => {
  const { clock, reads, request } = stage();
  const first = request();
  await clock.advance(1_000);
  t.true(first.isLetOn);
  for (let i = 0; i < 50; i++) {
    t.true(request().isLetOn);
    await clock.advance(100);
  }
  t.is(reads.length, 6);
  await clock.advance(60_000);
  t.false(request().isLetOn);
});
