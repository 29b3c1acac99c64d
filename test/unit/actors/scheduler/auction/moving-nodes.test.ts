import test from 'ava';
import { ConflictError } from '../../../../../schemas/errors.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

/** Delays each binding, then checks its guards against their values at that moment, as the store does. */
function withGuards(hall: Hall, turns: () => number): void {
  const bind = hall.client.bind.bind(hall.client);
  hall.client.bind = async (key, message: any) => {
    for (let i = turns(); i > 0; i--) await Promise.resolve();
    for (const { name, value } of message.guards) {
      if (hall.guards.get(name) !== value) throw new ConflictError({ group: '', resource: 'pods', name: key });
    }
    return bind(key, message);
  };
}

test('every pod is scheduled and no node is overcommitted when nodes change pools during bindings', async (t) => {
  const hall = new Hall(undefined, 4);
  let seed = 3;
  const random = (bound: number) => (seed = (seed * 48271) % 2147483647) % bound;
  withGuards(hall, () => random(40));
  const nodes = new Set(['n0', 'n1', 'n2', 'n3']);
  for (const name of nodes) hall.put('nodes', aNode(name));
  await hall.auctioneer.start();
  let pods = 0;
  for (let wave = 0; wave < 60; wave++) {
    for (let i = random(4); i > 0; i--) hall.put('pods', aPod(`p${pods++}`, { cpu: '500m' }));
    const node = `n${random(24)}`;
    if (!nodes.has(node)) {
      nodes.add(node);
      hall.put('nodes', aNode(node));
    } else if (nodes.size > 4) {
      nodes.delete(node);
      hall.store.remove('nodes', node as never);
    }
    await hall.settle(random(60));
  }
  for (const name of Array.from({ length: 24 }, (_, i) => `n${i}`))
    if (!nodes.has(name)) hall.put('nodes', aNode(name));
  for (let i = 0; i < 40; i++) {
    await hall.settle();
    hall.clock.jump(1_000);
  }
  const perNode = hall.perNode();
  t.is(perNode[''], undefined);
  for (const [node, count] of Object.entries(perNode)) t.true(count <= 8, `${node}: ${count}`);
  t.true(hall.bidders.size >= 4);
});
