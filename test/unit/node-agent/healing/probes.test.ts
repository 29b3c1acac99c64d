import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import test, { type ExecutionContext } from 'ava';
import { Neighbor } from '../../../../node-agent/healing/neighbor.js';
import { PathWatch } from '../../../../node-agent/healing/path-watch.js';
import { PodProbes } from '../../../../node-agent/healing/pod-probes.js';
import type { NeighborAnswer, PodAnswer, TcpTarget } from '../../../../node-agent/healing/site-network.js';
import { SocketProbes } from '../../../../node-agent/healing/socket-probes.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const address = '127.0.0.1';

async function serve(t: ExecutionContext, onConnection: (socket: Socket) => void) {
  const server = createServer({ allowHalfOpen: true }, (socket) => onConnection(socket.on('error', () => {})));
  await once(server.listen(0, address), 'listening');
  t.teardown(() => void server.close());
  return { server, target: { address, port: (server.address() as AddressInfo).port } };
}

test('a server answers a probe by greeting, closing or resetting, and a closed port is reached but refuses', async (t) => {
  const probes = new SocketProbes(new ManualClock());
  const reactions = [
    (socket: Socket) => socket.end('220 ready\r\n'),
    (socket: Socket) => socket.resume().on('end', () => socket.end()),
    (socket: Socket) => socket.resetAndDestroy(),
  ];
  for (const reaction of reactions) t.is(await probes.probePod((await serve(t, reaction)).target), 'answers');
  const { server, target } = await serve(t, () => {});
  await once(server.close(), 'close');
  t.deepEqual([await probes.reaches(target), await probes.probePod(target)], [true, 'refuses']);
});

test('a server that accepts a probe and never reacts hangs', async (t) => {
  const clock = new ManualClock();
  const closed = Promise.withResolvers<Socket>();
  const { target } = await serve(t, (socket) => socket.resume().on('end', () => closed.resolve(socket)));
  const answer = new SocketProbes(clock).probePod(target);
  const socket = await closed.promise;
  clock.jump(2_000);
  t.is(await answer, 'hangs');
  socket.destroy();
});

test('a pod answers if any of its ports does, and is gone only after three silent rounds', async (t) => {
  let answer: PodAnswer = 'answers';
  const probePod = async ({ port }: TcpTarget) => (port === 80 ? answer : 'refuses');
  const pods = new PodProbes({ probePod }, () => [{ address, tcpPorts: [443, 80], isReady: true }]);
  const states = [];
  for (answer of ['answers', 'silent', 'silent', 'silent', 'silent', 'answers'] as const) {
    await pods.probe();
    states.push(pods.judge(false));
  }
  t.deepEqual(states, ['answer', 'answer', 'answer', 'fail', 'fail', 'answer']);
});

test('a path on which a firewall lets only pods answer stays open, until they fall silent too', async (t) => {
  const clock = new ManualClock();
  let openPorts = [6784, 80];
  const path = new PathWatch({
    clock,
    probes: { reaches: async ({ port }) => openPorts.includes(port) },
    targets: () => [{ address, port: 6784 }],
    pods: () => [{ address, port: 80 }],
    onChange() {},
  });
  const stateAfter = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 40) await Promise.resolve(clock.jump(40));
    return path.state;
  };
  t.is(await stateAfter(1_000), 'open');
  openPorts = [80];
  const states = new Set<string>();
  for (let step = 0; step < 100; step++) states.add(await stateAfter(200));
  t.deepEqual([...states], ['open']);
  openPorts = [];
  t.is(await stateAfter(4_000), 'broken');
});

test('a pod that had stopped is down once its agent has lacked a runtime for a while, though another answers', async (t) => {
  const clock = new ManualClock();
  const pods = [
    { uid: 'stopped', addresses: ['10.1.0.2'], state: 'unready' },
    { uid: 'orphan', addresses: [address], state: 'ready' },
  ] as const;
  let answer: NeighborAnswer = { pods, isDetached: false, unheard: [] };
  const neighbor = new Neighbor('unreached', {
    clock,
    probes: { reaches: async () => true, probePod: async () => 'answers' },
    ask: async () => answer,
    targets: () => [{ address, port: 6784 }],
    servingPods: () => [{ address, tcpPorts: [80], isReady: true }],
    onChange() {},
  });
  const statesAfter = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 10) await Promise.resolve(clock.jump(10));
    return neighbor.report?.pods.map(({ state }) => state);
  };
  await statesAfter(1_000);
  answer = 'no-runtime';
  t.deepEqual(await statesAfter(4_000), ['unready', 'ready']);
  t.deepEqual(await statesAfter(4_000), ['down', 'ready']);
});
