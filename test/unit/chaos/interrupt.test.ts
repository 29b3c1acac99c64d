import test from 'ava';
import { handleInterrupt } from '../../../chaos/interrupt.js';

test('SIGHUP interrupts a run, and a second one does not cut its cleanup short', (t) => {
  const lines: string[] = [];
  const interrupt = handleInterrupt({ print: (line) => lines.push(line), step: (_, work) => work() });
  t.teardown(() => interrupt.stop());
  process.emit('SIGHUP', 'SIGHUP');
  process.emit('SIGHUP', 'SIGHUP');
  t.true(interrupt.signal.aborted);
  t.is(lines.length, 1);
});
