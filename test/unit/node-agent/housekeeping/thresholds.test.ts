import test from 'ava';
import { shortagesOf, parseThresholds } from '../../../../node-agent/housekeeping/thresholds.js';

test('thresholds use the kubelet flag syntax, and 0% disables a signal', (t) => {
  t.deepEqual(parseThresholds(' memory.available<1Gi, nodefs.available<10%,nodefs.inodesFree<0%'), [
    { signal: 'memory.available', least: '1Gi' },
    { signal: 'nodefs.available', least: '10%' },
  ]);
  t.deepEqual(parseThresholds(''), []);
});

for (const [text, why] of [
  ['disk.available<1Gi', /unsupported eviction signal "disk.available"/],
  ['memory.available', /quantities must match/],
  ['memory.available<lots', /quantities must match/],
  ['memory.available<0', /greater than 0/],
  ['memory.available<-1Gi', /greater than 0/],
  ['nodefs.available<101%', /at most 100%/],
  ['nodefs.available<-5%', /./],
] as const)
  test(`--eviction-hard ${text} is rejected`, (t) => {
    t.regex(t.throws(() => parseThresholds(text))!.message, why);
  });

test('memory is reclaimed first, and an unobserved signal is not a shortage', (t) => {
  const thresholds = parseThresholds('nodefs.available<10%,imagefs.available<10%,memory.available<100');
  const seen = {
    'nodefs.available': { capacity: 1_000, available: 99 },
    'memory.available': { capacity: 1_000, available: 99 },
  };
  t.deepEqual(
    shortagesOf(thresholds, seen).map(({ signal }) => signal),
    ['memory.available', 'nodefs.available'],
  );
});
