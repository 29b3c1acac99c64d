import test from 'ava';
import { groupOf } from '../../../tools/test-runner/test-groups.js';

test('unit tests share the process of their directory, and other tests do not', (t) => {
  const source = "test('a', () => {}); test.serial('b', () => {}); test.skip('c', () => {}); test.macro(f);";
  t.is(groupOf('test/unit/actors/scheduler/queue.test.ts', source), 'test/unit/actors');
  t.is(groupOf('test/unit/import-direction.test.ts', source), undefined);
  t.is(groupOf('test/simulation/hosts.test.ts', source), undefined);
});

test('a file that affects its whole process, or uses more of ava than a group offers, keeps its own', (t) => {
  const uses = ["process.env.TZ = 'UTC'", 'globalThis.fetch = f', 'mock.timers.enable()', 't.snapshot(x)'];
  for (const source of [...uses, 'test.before(f)', 'test.after.always(f)', 'test.only(f)', 'test.serial.skip(f)'])
    t.is(groupOf('test/unit/actors/queue.test.ts', source), undefined, source);
});
