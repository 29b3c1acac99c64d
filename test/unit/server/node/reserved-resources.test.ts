import test from 'ava';
import { parseSystemReserved, reservedOf } from '../../../../server/node/reserved-resources.js';
import { allocatableOf } from '../../../../node-agent/node/node-status.js';
import { parseThresholds } from '../../../../node-agent/housekeeping/thresholds.js';

const Mi = 1024 ** 2;

test('allocatable is capacity minus eviction thresholds and --system-reserved', (t) => {
  const thresholds = parseThresholds('memory.available<100Mi,nodefs.available<100Mi,imagefs.available<15%');
  const whole = { memoryBytes: 1_000 * Mi, diskBytes: 1_000 * Mi };
  const reserved = reservedOf(whole, thresholds, parseSystemReserved('cpu=500m, memory=100Mi'));
  const capacity = { cpu: '4', memory: '1000Mi', 'ephemeral-storage': '1000Mi', pods: '110' };
  t.deepEqual(allocatableOf(undefined, { capacity, reserved }), {
    cpu: '3500m',
    memory: `${800 * 1024}Ki`,
    'ephemeral-storage': `${900 * 1024}Ki`,
    pods: '110',
  });
});

for (const text of ['memory', 'memory=', 'memory=lots', 'pods=3', 'cpu=-1', ''])
  test(`--system-reserved ${JSON.stringify(text)} is rejected`, (t) => {
    t.throws(() => parseSystemReserved(text), {
      message: /^--system-reserved: invalid value .* with one of cpu, memory, ephemeral-storage/,
    });
  });
