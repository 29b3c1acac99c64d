import test from 'ava';
import { plantedBugs, sourceOf, testSource } from './planted-bugs.js';

// Serial, because an endless loop is recognized by the CPU time of the whole process.
for (const bug of plantedBugs)
  test.serial(`${bug.name} is reported as ${bug.finding}, and its correct version passes the same seed`, async (t) => {
    // A change to Troupe can shift a seed's timing, so later seeds may find it instead.
    const found = await testSource(sourceOf(bug, true), { first: bug.seed, count: 50, shrinkRunsMax: 0 });
    t.is(found?.finding?.type, bug.finding, found?.finding?.message);
    t.is(await testSource(sourceOf(bug, false), { first: found!.seed, count: 1 }), undefined);
  });
