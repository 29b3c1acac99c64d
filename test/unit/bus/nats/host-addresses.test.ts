import test from 'ava';
import { connect } from '../../../../bus/nats/dialing-transport.js';
import { HostAddresses } from '../../../../bus/nats/host-addresses.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

function aResolver() {
  const lookups: PromiseWithResolvers<string[]>[] = [];
  const clock = new ManualClock();
  const lookUp = () => lookups[lookups.push(Promise.withResolvers()) - 1]!.promise;
  return { lookups, clock, addresses: new HostAddresses(lookUp, clock) };
}

test('a slow lookup is replaced by the answer before it', async (t) => {
  const { lookups, clock, addresses } = aResolver();
  const first = addresses.resolve('nats');
  lookups[0]!.resolve(['10.0.0.1']);
  await first;
  const second = addresses.resolve('nats');
  await clock.advance(1_000);
  t.deepEqual(await second, ['10.0.0.1']);
  lookups[1]!.reject(new Error('a late failure reaches nobody'));
});

test('a quick lookup counts, also if it fails, and leaves no timer', async (t) => {
  const { lookups, clock, addresses } = aResolver();
  for (const address of ['10.0.0.1', '10.0.0.2']) {
    const resolving = addresses.resolve('nats');
    lookups.at(-1)!.resolve([address]);
    t.deepEqual(await resolving, [address]);
  }
  const failing = addresses.resolve('nats');
  lookups.at(-1)!.reject(new Error('ENOTFOUND'));
  await t.throwsAsync(failing, { message: 'ENOTFOUND' });
  t.is(clock.nextMs(), undefined);
});

/** The client calls `reconnectToServer` as it starts an attempt and its timeout. No lookup returns an address. */
function startConnecting(addresses: HostAddresses): { attempts: number; readonly connected: Promise<unknown> } {
  const reconnectToServer = (): null => {
    state.attempts++;
    return null;
  };
  const connected = connect({ servers: ['NATS.invalid:4222'], timeout: 600_000, reconnectToServer }, addresses);
  const state = { attempts: 0, connected };
  return state;
}

test("the first connection's timeout starts after a slow lookup, whose outcome it uses", async (t) => {
  const { lookups, clock, addresses } = aResolver();
  const state = startConnecting(addresses);
  await clock.advance(15_000);
  t.is(state.attempts, 0);
  lookups[0]!.reject(new Error('ENOTFOUND'));
  await t.throwsAsync(state.connected, { message: 'ENOTFOUND' });
  t.deepEqual([state.attempts, lookups.length, clock.nextMs()], [1, 1, undefined]);
});

test('the first connection waits for a lookup only for a limited time', async (t) => {
  const { lookups, clock, addresses } = aResolver();
  const state = startConnecting(addresses);
  await clock.advance(20_000);
  t.is(state.attempts, 1);
  lookups[0]!.reject(new Error('EAI_AGAIN'));
  await t.throwsAsync(state.connected);
});
