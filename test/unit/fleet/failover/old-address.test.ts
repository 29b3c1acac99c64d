import test from 'ava';
import { findRisk, type ServerCopy } from '../../../../fleet/failover/old-address.js';

const aCopy = (runId: string, isPrimary: boolean, writes: number): ServerCopy => ({
  runId,
  isPrimary,
  position: { moves: 0, writes },
});

test('an address is left only if it reaches the same process, or a replica without newer data', (t) => {
  const next = aCopy('new', true, 5);
  t.is(findRisk(aCopy('old', true, 5), next), 'still accepts writes');
  t.is(findRisk(aCopy('old', false, 6), next), 'has newer data');
  t.is(findRisk(aCopy('old', false, 5), next), undefined);
  t.is(findRisk(aCopy('new', true, 4), next), undefined);
});
