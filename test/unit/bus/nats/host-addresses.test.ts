import test from 'ava';
import { HostAddresses } from '../../../../bus/nats/host-addresses.js';

function aResolver() {
  const lookups: PromiseWithResolvers<string[]>[] = [];
  const slow = Promise.withResolvers<void>();
  const lookUp = () => lookups[lookups.push(Promise.withResolvers()) - 1]!.promise;
  return { lookups, slow, addresses: new HostAddresses(lookUp, () => slow.promise) };
}

test('a slow lookup is replaced by the answer before it', async (t) => {
  const { lookups, slow, addresses } = aResolver();
  const first = addresses.resolve('nats');
  lookups[0]!.resolve(['10.0.0.1']);
  await first;
  slow.resolve();
  t.deepEqual(await addresses.resolve('nats'), ['10.0.0.1']);
  lookups[1]!.reject(new Error('a late failure reaches nobody'));
});

test('a quick lookup counts, also if it fails', async (t) => {
  const { lookups, addresses } = aResolver();
  for (const address of ['10.0.0.1', '10.0.0.2']) {
    const resolving = addresses.resolve('nats');
    lookups.at(-1)!.resolve([address]);
    t.deepEqual(await resolving, [address]);
  }
  const failing = addresses.resolve('nats');
  lookups.at(-1)!.reject(new Error('ENOTFOUND'));
  await t.throwsAsync(failing, { message: 'ENOTFOUND' });
});
