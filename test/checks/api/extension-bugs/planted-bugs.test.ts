import test from 'ava';
import {
  correctOperators,
  createThread,
  plantedBugs,
  readCorrectOperator,
  sourceOf,
  testSource,
} from './planted-bugs.js';

const thread = createThread();
test.after.always(() => thread.close());

for (const bug of plantedBugs)
  test.serial(`${bug.name} is reported as ${bug.finding}, and its correct version passes the same seed`, async (t) => {
    // A change to Troupe can shift a seed's timing, so later seeds may find it instead.
    const found = await testSource(thread, sourceOf(bug, true), { first: bug.seed, count: 50, shrinkRunsMax: 0 });
    t.is(found?.finding?.type, bug.finding, found?.finding?.message);
    t.is(await testSource(thread, sourceOf(bug, false), { first: found!.seed, count: 1 }), undefined);
  });

for (const name of correctOperators)
  test.serial(`nothing is reported for ${name}, which is correct`, async (t) => {
    const failure = await testSource(thread, readCorrectOperator(name), { first: 1, count: 1, shrinkRunsMax: 0 });
    t.is(failure?.finding, undefined);
  });
