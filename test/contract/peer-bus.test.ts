import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { AnswerLostError } from '../../bus/bus.js';
import { Link } from '../../bus/link/link.js';
import { createPeerBus } from '../../bus/peer/peer-bus.js';
import { memberAskSubject, memberUpSubject } from '../../bus/subjects.js';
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

async function peers(t: ExecutionContext, onProblem: (message: string) => void = t.fail, incomingBytesMax?: number) {
  const gateway = createPeerBus('gateway', ports, onProblem, incomingBytesMax);
  const agent = createPeerBus('agent', ports, t.fail);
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

test('a small request to an agent overtakes a large one', async (t) => {
  const { caller: gateway, server: agent } = await peers(t);
  const sizes: number[] = [];
  gateway.serve(memberUpSubject('eu'), async () => {});
  agent.serve(memberAskSubject('eu'), async ({ message }) => void sizes.push((message as string).length));
  await agent.ask(memberUpSubject('eu'), anAsk('heartbeat', 60_000));
  const ask = (size: number) => gateway.ask(memberAskSubject('eu'), anAsk('x'.repeat(size), 60_000));
  await Promise.all([ask(1_000_000), ask(1)]);
  t.deepEqual(sizes, [1, 1_000_000]);
});

test("a message above the gateway's limit is dropped, and the next one is served", async (t) => {
  const problem = Promise.withResolvers<string>();
  const { caller: gateway, server: agent } = await peers(t, problem.resolve, 200_000);
  t.teardown(() => agent.close());
  const sizes: number[] = [];
  gateway.serve(memberUpSubject('eu'), async ({ message }) => void sizes.push((message as string).length));
  const ask = (size: number) => agent.ask(memberUpSubject('eu'), anAsk('x'.repeat(size), 60_000));
  ask(300_000).catch(() => {});
  t.regex(await problem.promise, /exceeds the size limit/);
  await ask(150_000);
  t.deepEqual(sizes, [150_000]);
});

const misbehaviours: Record<string, (socket: Socket) => void> = {
  'announces an oversized message': (socket) => socket.write(Buffer.from('00100000', 'hex')),
  'sends bytes that are no message': (socket) => socket.write(Buffer.from('00000001c1', 'hex')),
  'calls a method whose name fills a message': (socket) =>
    void new Link(socket).call('€'.repeat(24_570)).catch(() => {}),
  'sends a message without a subject': (socket) => new Link(socket).notify('m', [7, '', NOTHING]),
};

for (const [title, misbehave] of Object.entries(misbehaviours))
  test(`a peer that ${title} is disconnected`, async (t) => {
    const [near, far] = await socketPair(t);
    misbehave(near);
    await createPeerBus('gateway', ports, t.fail).connection.run(far, NOTHING);
    t.true(far.destroyed);
  });
