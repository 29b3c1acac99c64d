import { setImmediate } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import test from 'ava';
import { collectGarbage } from '../../../../runtime/process/collect-garbage.js';

test('a collection frees an unreferenced buffer, and later contexts do not get the function gc', async (t) => {
  const buffer = new WeakRef(Buffer.allocUnsafeSlow(1_024));
  await setImmediate();
  await collectGarbage();
  t.is(buffer.deref(), undefined);
  t.is(runInNewContext('typeof gc'), 'undefined');
});
