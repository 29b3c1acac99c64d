import test from 'ava';
import { describeUndo } from '../../../../../cli/commands/volume/restore.js';

test('the undo of a restore on another node chooses the replaced data by its node, not by its name', (t) => {
  const restored = { claim: 'db', oldNode: 'm2', volume: 'pvc-1' };
  t.regex(describeUndo('shop', restored, 'm2'), /deleted volume other than pvc-1 /);
  t.regex(describeUndo('shop', restored, 'm3'), /deleted volume on node m2 /);
});
