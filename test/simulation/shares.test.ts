import test from 'ava';
import { deadlineFor } from '../harness/deadlines.js';
import { isLong } from '../harness/test-size.js';
import { failureText, simulationKinds } from './simulation-kinds.js';
import { declareSimulationTests } from './simulation-suite.js';

const promise = 'converge, and tables and reservations expire on time';

if (isLong)
  declareSimulationTests(test, {
    kind: 'shares',
    first: 1,
    count: 50,
    promise,
    expected: ['auctioneer killed'],
    timesMin: 50,
  });
else
  test(`shares of seed 1 ${promise}`, async (t) => {
    t.timeout(deadlineFor(300_000));
    const report = await simulationKinds.shares(1);
    t.is(report.failure && failureText('shares', report, 25), undefined);
  });
