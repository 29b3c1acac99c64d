import test from 'ava';
import { RevisionAges } from '../../../../runtime/snapshots/revision-ages.js';

test('newestAt never returns a revision that is too new, and lags by at most 30 seconds', (t) => {
  const ages = new RevisionAges();
  const commits = Array.from({ length: 200 }, (_, i) => ({
    revision: i + 1,
    atMs: i * 3_000 + (i > 120 ? 90_000 : 0),
  }));
  for (const { revision, atMs } of commits) {
    ages.record(revision, atMs);
    const askedMs = atMs - 240_000;
    const found = ages.newestAt(askedMs);
    const there = (ms: number) => commits.findLast((commit) => commit.atMs <= ms)?.revision ?? 0;
    t.true(found <= there(askedMs), `${found} at ${askedMs}`);
    t.true(found >= there(askedMs - 30_000), `${found} at ${askedMs}`);
  }
});

test('revision ages can also be recorded by reading the log backwards', (t) => {
  const ages = new RevisionAges();
  for (const atMs of [500_000, 490_000, 400_000, 100_000]) ages.recordOlder(atMs / 1_000, atMs);
  ages.record(501, 501_000);
  t.deepEqual(
    [99_999, 100_000, 399_000, 495_000, 500_000].map((ms) => ages.newestAt(ms)),
    [0, 100, 100, 400, 500],
  );
});
