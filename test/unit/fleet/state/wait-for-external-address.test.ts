import test from 'ava';
import { pollExternalAddress } from '../../../../fleet/state/wait-for-external-address.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** The API fails until `upAtMs`, and then returns a Node without an external IP. */
async function poll(upAtMs: number, wanted: string | undefined): Promise<void> {
  const clock = new ManualClock();
  const read = async (): Promise<Node> => {
    if (clock.monotonic() < upAtMs) throw new Error('connection refused');
    return {} as Node;
  };
  await Promise.all([pollExternalAddress(read, 'm1', wanted, clock), clock.advance(121_000)]);
}

test('the wait for an external IP reports a read error only if it lasts until the deadline', async (t) => {
  await t.throwsAsync(poll(Infinity, undefined), { message: /node m1 cannot be read \(connection refused\)/ });
  await t.throwsAsync(poll(5_000, '203.0.113.7'), { message: /has not changed/ });
  await t.notThrowsAsync(poll(5_000, undefined));
});
