import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { AnswerLostError } from '../../bus/bus.js';
import { createPeerBus } from '../../bus/peer/peer-bus.js';
import { encodeFrame, FrameReader } from '../../bus/peer/peer-frames.js';
import { memberAskSubject } from '../../bus/subjects.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { anAsk, busContract } from './bus.js';

const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
const NOTHING = new Uint8Array();
/** These checks need a third process. */
const OF_THREE = /queue group|a gather completes|reaches all subscribers/;

async function socketPair(t: ExecutionContext): Promise<[Socket, Socket]> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  const [far] = (await once(server, 'connection')) as [Socket];
  server.close();
  t.teardown(() => near.destroy());
  return [near, far];
}

async function peers(t: ExecutionContext) {
  const [gateway, agent] = [createPeerBus('gateway', ports, t.fail), createPeerBus('agent', ports, t.fail)];
  const link = async () => {
    const [near, far] = await socketPair(t);
    const closed = Promise.all([gateway.connection.run(near, NOTHING), agent.connection.run(far, NOTHING)]);
    return () => near.destroy() && closed;
  };
  return { caller: gateway.bus, server: agent.bus, link, cut: await link() };
}

for (const [promise, check] of Object.entries(busContract).filter(([title]) => !OF_THREE.test(title)))
  test(`two peers: ${promise}`, async (t) => {
    const { caller, server } = await peers(t);
    const settled = async () => {
      for (const bus of [caller, server, caller]) await new Promise(setImmediate).then(() => bus.roundTrip(60_000));
    };
    await t.notThrowsAsync(check({ caller, server, other: server, settled }));
  });

test('a lost connection fails the pending asks, and the handlers serve the next one', async (t) => {
  const { caller, server, link, cut } = await peers(t);
  const arrived = Promise.withResolvers<void>();
  server.serve(memberAskSubject('eu'), async ({ message }) => message ?? new Promise(() => arrived.resolve()));
  const lost = t.throwsAsync(caller.ask(memberAskSubject('eu'), anAsk(null, 60_000)), { instanceOf: AnswerLostError });
  await arrived.promise;
  await Promise.all([cut(), lost]);
  await link();
  t.is(await caller.ask(memberAskSubject('eu'), anAsk('again', 60_000)), 'again');
});

test('frames are the same however the bytes are split', (t) => {
  const bytes = Buffer.concat([encodeFrame(0, 'a.b', 'c', Buffer.from('hello'))!, encodeFrame(2)!]);
  const reader = new FrameReader();
  const frames = [...bytes].flatMap((byte) => [...reader.read(Buffer.from([byte]))]);
  t.deepEqual(frames, [...new FrameReader().read(bytes)]);
  t.like(frames, [{ wire: 'a.b', reply: 'c', payload: Buffer.from('hello') }, { kind: 2 }]);
});

test('an oversized or inconsistent frame closes the connection', async (t) => {
  for (const frame of ['7fffffff', '00000000', '0000000300ff00']) {
    const [near, far] = await socketPair(t);
    near.write(Buffer.from(frame, 'hex'));
    await createPeerBus('gateway', ports, t.fail).connection.run(far, NOTHING);
    t.true(far.destroyed);
  }
});
