import test from 'ava';
import { Transitions } from '../../../../runtime/host/transitions.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('the record keeps the latest transitions, and a failover takes only one entry', (t) => {
  const transitions = new Transitions(new ManualClock());
  for (let i = 1; i <= 500; i++) transitions.record(`bidder/pool-${i}`, 'failed', 'x'.repeat(10_000));
  for (let slot = 0; slot < 700; slot++) transitions.record(`pods#${slot}`, 'claimed');
  t.is(transitions.list().length, 100);
  t.like(transitions.list().slice(-2), [
    { subject: 'bidder/pool-500', detail: 'x'.repeat(300) },
    { subject: 'pods#0', count: 700 },
  ]);
});
