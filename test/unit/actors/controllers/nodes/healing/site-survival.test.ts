import test from 'ava';
import { judgeSurvival } from '../../../../../../actors/controllers/nodes/healing/site-survival.js';

function survivesLossOfFirst(missed: readonly string[]): boolean {
  const nodes = new Map([
    ['a', { name: 'a', ready: 'True', canHeal: true, missed }],
    ['b', { name: 'b', ready: 'True', canHeal: true, missed: [] }],
  ]);
  return judgeSurvival({ nodes, pods: new Map(), spares: [], healing: {} } as never)[0]!.survives;
}

test('a node whose agent is not heard is no survivor, although it is still Ready', (t) => {
  t.deepEqual([survivesLossOfFirst([]), survivesLossOfFirst(['b'])], [true, false]);
});
