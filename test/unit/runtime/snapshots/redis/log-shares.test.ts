import test from 'ava';
import { LogShares } from '../../../../../runtime/snapshots/redis/log-shares.js';

const MiB = 1_048_576;

function shares(maxMemoryBytes: number, sizes: readonly number[]): LogShares {
  const all = new LogShares(256 * MiB);
  all.maxMemoryBytes = maxMemoryBytes;
  for (const [i, size] of sizes.entries()) all.recordSize(`type-${i}`, size);
  return all;
}

test('each log keeps its own limit if maxmemory is unset or the logs use under a quarter of it', (t) => {
  t.is(shares(0, [1_000 * MiB]).bytesMax(), 256 * MiB);
  t.is(shares(400 * MiB, [50 * MiB, 49 * MiB]).bytesMax(), 256 * MiB);
});

test('above a quarter of maxmemory, the largest logs are trimmed to fit and small ones are kept', (t) => {
  const most = shares(400 * MiB, [10 * MiB, 80 * MiB, 70 * MiB]).bytesMax();
  t.is(most, 45 * MiB);
  t.is(shares(4_000 * MiB, [900 * MiB, 300 * MiB]).bytesMax(), 256 * MiB);
});

test('a trimmed log counts with its new size', (t) => {
  const all = shares(400 * MiB, [80 * MiB, 70 * MiB]);
  t.is(all.bytesMax(), 50 * MiB);
  all.recordSize('type-0', 50 * MiB);
  all.recordSize('type-1', 50 * MiB);
  t.is(all.bytesMax(), 256 * MiB);
});
