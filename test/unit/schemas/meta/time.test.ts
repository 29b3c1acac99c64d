import test from 'ava';
import { formatTime, parseTime } from '../../../../schemas/meta/time.js';

test('times are formatted and parsed correctly regardless of earlier calls', (t) => {
  const firstMs = Date.UTC(2026, 11, 22, 18, 0, 0);
  // Some of the times are a minute, an hour or a power of two seconds apart.
  const apartMs = [0, 1_000, 60_000, 64_000, 3_600_000, 4_096_000, 86_400_000, -1_000, -firstMs - 1_000];
  for (let round = 0; round < 2; round++) {
    for (const ms of apartMs) {
      const text = `${new Date(firstMs + ms).toISOString().slice(0, 19)}Z`;
      t.is(formatTime(firstMs + ms + 999), text);
      t.is(parseTime(text), firstMs + ms);
    }
  }
});

test('an invalid timestamp parses to NaN, and formatting NaN throws', (t) => {
  for (const text of ['', 'now', '2026-12-22', '2026-12-22T18:00:00', '2026-12-22T18:00:00Z '])
    t.is(parseTime(text), Number.NaN);
  t.is(parseTime('2026-12-22T18:00:00+01:00'), Date.UTC(2026, 11, 22, 17));
  t.throws(() => formatTime(Number.NaN), { instanceOf: RangeError });
});
