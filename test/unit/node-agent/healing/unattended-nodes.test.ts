import test from 'ava';
import { PodProbes } from '../../../../node-agent/healing/pod-probes.js';
import type { PodAnswer } from '../../../../node-agent/healing/site-network.js';
import { RETURN_MS, UnattendedNodes } from '../../../../node-agent/healing/unattended-nodes.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

async function watchNodeWithoutAgent(hasDistantNodes = true) {
  const clock = new ManualClock();
  const answers: Record<string, PodAnswer> = { '10.1.0.1': 'answers', '10.1.0.2': 'answers' };
  const pods = new PodProbes({ probePod: async ({ address }) => answers[address]! }, () =>
    Object.keys(answers).map((address) => ({ address, tcpPorts: [80], isReady: true })),
  );
  await pods.probe();
  const neighbor = { pods, isLost: false, unreportedMs: 10_000 };
  const neighborhood = { hasDistantNodes, neighbors: new Map([['a', neighbor]]) };
  return { clock, answers, neighbor, nodes: new UnattendedNodes({ clock } as never, neighborhood as never) };
}

test('a node stops vouching for a neighbor as soon as one of its pods fails', async (t) => {
  const { answers, neighbor, nodes } = await watchNodeWithoutAgent();
  t.deepEqual(nodes.findVouched(), ['a']);
  answers['10.1.0.2'] = 'refuses';
  await neighbor.pods.probe();
  t.deepEqual(nodes.findVouched(), []);
});

test('a node vouches for a returned agent until its pods can be ready again', async (t) => {
  const { clock, neighbor, nodes } = await watchNodeWithoutAgent();
  nodes.findVouched();
  neighbor.unreportedMs = 0;
  neighbor.pods.reset();
  t.deepEqual(nodes.findVouched(), ['a']);
  await clock.advance(RETURN_MS);
  t.deepEqual(nodes.findVouched(), []);
});

test('where each node asks the pods itself, none vouches', async (t) => {
  t.deepEqual((await watchNodeWithoutAgent(false)).nodes.findVouched(), []);
});
