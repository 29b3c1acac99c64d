import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Duplex, PassThrough } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { RelayQueue } from '../../../../server/node/container/relay-queue.js';
import { waitFor } from '../../../harness/deadlines.js';

/** A channel opens when the test resolves it. */
async function startRelay(t: ExecutionContext) {
  const opening: PromiseWithResolvers<Duplex>[] = [];
  const queue = new RelayQueue({
    open: () => opening[opening.push(Promise.withResolvers()) - 1]!.promise,
    decode: (chunks) => chunks,
  });
  const accepted: Socket[] = [];
  const server = createServer((client) => {
    accepted.push(client);
    queue.add(client);
  }).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await once(server, 'listening');
  const send = async (text: string): Promise<Socket> => {
    const count = accepted.length;
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
    t.teardown(() => void client.destroy());
    client.setEncoding('utf8').write(text);
    await waitFor(() => accepted[count]?.bytesRead);
    return client;
  };
  return { opening, accepted, send };
}

test('clients that give up cause no channels, and the newest one is served first', async (t) => {
  const { opening, accepted, send } = await startRelay(t);
  const patient = await send('patient');
  for (let i = 0; i < 20; i++) (await send('impatient')).destroy();
  await waitFor(() => accepted.slice(1).every(({ closed }) => closed));
  const newest = await send('newest');
  t.is(opening.length, 2);
  opening[0]!.resolve(new PassThrough());
  t.deepEqual(await once(newest, 'data'), ['newest']);
  opening[1]!.resolve(new PassThrough());
  t.deepEqual(await once(patient, 'data'), ['patient']);
  t.is(opening.length, 2);
});

test('a channel is closed if no client waits for it, or if its client is reset', async (t) => {
  const { opening, accepted, send } = await startRelay(t);
  const [unused, used] = [new PassThrough(), new PassThrough()];
  (await send('gone')).destroy();
  await waitFor(() => accepted[0]!.closed);
  opening[0]!.resolve(unused);
  await waitFor(() => unused.destroyed);
  const client = await send('hello');
  opening[1]!.resolve(used);
  t.deepEqual(await once(client, 'data'), ['hello']);
  client.resetAndDestroy();
  await waitFor(() => used.destroyed);
});

test('a channel that fails to open closes one client', async (t) => {
  const { opening, send } = await startRelay(t);
  const client = await send('hello');
  opening[0]!.reject(new Error('no such container'));
  await waitFor(() => client.resume().closed);
  t.is(opening.length, 1);
});
