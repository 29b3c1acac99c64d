import test from 'ava';
import { restoredEra } from '../../../../fleet/backup/restored-era.js';

const NOW_MS = 1_800_000_000_500;

test('a restore outranks an earlier restore of the same or a newer backup', (t) => {
  const first = restoredEra({ era: 3 }, NOW_MS);
  t.true(Number.isInteger(first));
  for (const backup of [{ era: 3 }, { era: 1 }, {}]) t.true(restoredEra(backup, NOW_MS + 60_000) > first);
});

test('a restore outranks its backup although the clock is behind', (t) => {
  const era = restoredEra({}, NOW_MS);
  t.is(restoredEra({ era }, 0), era + 1);
});
