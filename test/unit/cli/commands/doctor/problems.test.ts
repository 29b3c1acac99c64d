import test from 'ava';
import { findingsOf } from '../../../../../cli/commands/doctor/problems.js';
import { type ProblemReason, problemReasons } from '../../../../../schemas/problems/problem.js';

const aProblem = (reason: ProblemReason) => ({
  owner: { kind: 'Deployment', namespace: 'shop', name: 'web' },
  reason,
  severity: problemReasons[reason][1],
  cause: 'It is down.',
  advice: 'Repair it.',
  command: 'troupe logs web',
});

const verdictsOf = (reasons: readonly ProblemReason[], forbidden: string[] = []) =>
  findingsOf({ problems: reasons.map(aProblem), omitted: 0, forbidden } as never).map(({ verdict }) => verdict);

test('doctor fails for every critical problem, and asks for a look at every other one', (t) => {
  for (const [reason, [, severity]] of Object.entries(problemReasons))
    t.deepEqual(verdictsOf([reason as ProblemReason]), [severity === 'critical' ? 'bad' : 'look'], reason);
});

test('a critical problem is shown after any number of warnings, and the rest are counted', (t) => {
  const verdicts = verdictsOf([...Array<ProblemReason>(100).fill('NotReady'), 'BackupOverdue']);
  t.is(verdicts[0], 'bad');
  t.is(verdicts.length, 21);
});

test('a user who may not see everything is not told that all is well', (t) => {
  t.deepEqual(verdictsOf([]), ['ok']);
  t.deepEqual(verdictsOf([], ['nodes']), ['look']);
});
