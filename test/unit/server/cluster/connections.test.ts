import test from 'ava';
import { retryUntilAvailable } from '../../../../server/cluster/connections.js';
import {
  StoreUnavailableError,
  StoreUnusableError,
  UnknownOutcomeError,
} from '../../../../runtime/snapshots/snapshot-store.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('startup waits and logs while the store is unavailable, but fails if the store is unusable', async (t) => {
  const clock = new ManualClock(0);
  const said: string[] = [];
  const ports = { clock, progress: { print: (text: string) => said.push(text) } } as never;
  const troubles = [new StoreUnavailableError('it is away'), new UnknownOutcomeError('no answer'), undefined];
  const opened = retryUntilAvailable(ports, async () => {
    const trouble = troubles.shift();
    if (trouble) throw trouble;
    return 'open';
  });
  await clock.advance(1_000);
  await clock.advance(1_000);
  t.is(await opened, 'open');
  t.deepEqual(said, ['Waiting: it is away']);
  await t.throwsAsync(
    retryUntilAvailable(ports, () => Promise.reject(new StoreUnusableError('no Redis'))),
    { message: 'no Redis' },
  );
});
