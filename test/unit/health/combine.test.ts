import test from 'ava';
import { assess } from '../../../health/assess.js';
import { VERDICTS, verdictOf } from '../../../health/assessment.js';
import { combine } from '../../../health/combine.js';
import { statusOfAssessment } from '../../../health/object-status.js';
import { workloadStates } from './workload-states.js';

const all = workloadStates.map(({ object }) => assess(object));
const named = (title: string) => assess(workloadStates.find((state) => state.title === title)!.object);
const READY = named('a Deployment that is rolled out');

test('without parts, the result is unknown', (t) => {
  t.is(verdictOf(combine([])), 'unknown');
});

test('the verdict of any two parts is that of the worse one', (t) => {
  for (const a of all)
    for (const b of all) {
      const worse = VERDICTS.find((verdict) => verdict === verdictOf(a) || verdict === verdictOf(b));
      t.is(verdictOf(combine([a, b])), worse!);
    }
});

test('each question gets its own worst answer', (t) => {
  const parts = [
    named('a Deployment past its deadline whose old pods serve'),
    named('a Deployment with a copy in a silent member'),
  ];
  t.like(combine(parts), { serving: 'unknown', rollout: 'failed', evidence: 'stale', reason: 'DeadlineExceeded' });
});

test('a stack with a service that is stopped or scaled to zero is not shown as ready, unlike one with a finished Job', (t) => {
  for (const title of ['a stopped service', 'a Deployment that is scaled to zero'])
    t.deepEqual(statusOfAssessment(combine([READY, named(title)])), { status: 'PartlyStopped', health: 'neutral' });
  t.deepEqual(statusOfAssessment(combine([READY, named('a complete Job')])), { status: 'Ready', health: 'ok' });
  t.is(combine([named('a complete Job'), named('a stopped service')]).reason, 'Stopped');
});
