import test from 'ava';
import { Ledger } from '../../../../../actors/scheduler/bidding/ledger.js';
import { nodeFacts } from '../../../../../actors/scheduler/facts/node-facts.js';
import { podRequestOf } from '../../../../../actors/scheduler/facts/pod-request.js';
import { aNode, aPod } from '../../../../harness/stage/hall.js';

test('a dropped node is forgotten unless it has pods', (t) => {
  const ledger = new Ledger();
  const addAgain = () => {
    ledger.dropNode('a');
    ledger.setNode(nodeFacts(aNode('a') as never));
    return ledger.node('a')!.use;
  };
  const first = addAgain();
  t.not(addAgain(), first);
  ledger.observe('uid', 'a', podRequestOf(aPod('web') as never));
  t.is(addAgain().pods, 1);
});
