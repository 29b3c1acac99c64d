import test from 'ava';
import { FairLimiter } from '../../../../runtime/process/fair-limiter.js';
import { fc } from '../../../harness/fast-check.js';
import { settle } from '../../../harness/stage/manual-clock.js';

/** A limiter whose tasks run until the test ends them. A task's name starts with its party. */
function aLimiter(max: number, reserve: number) {
  const limiter = new FairLimiter(max, reserve);
  const running = new Map<string, () => void>();
  const start = (name: string) =>
    limiter.run(name[0]!, () => new Promise<void>((resolve) => running.set(name, resolve)));
  const end = async (name: string) => {
    running.get(name)!();
    running.delete(name);
    await settle();
  };
  return { limiter, start, end, running: () => [...running.keys()] };
}

test("a party's first task starts although another party's tasks fill the limit", async (t) => {
  const { start, end, running } = aLimiter(2, 1);
  for (const name of ['a1', 'a2', 'a3', 'b1', 'b2']) void start(name);
  await settle();
  t.deepEqual(running(), ['a1', 'a2', 'b1']);
  await end('b1');
  t.deepEqual(running(), ['a1', 'a2', 'b2']);
});

test('a task that fails frees its slot', async (t) => {
  const { limiter } = aLimiter(1, 0);
  await t.throwsAsync(limiter.run('a', () => Promise.reject(new Error('failed'))));
  t.is(await limiter.run('a', async () => 'ran'), 'ran');
});

test('in any order of starts and ends, the limits hold and every task runs', async (t) => {
  const steps = fc.array(fc.oneof(fc.constantFrom('a', 'b', 'c', 'd', 'e'), fc.nat()), { maxLength: 40 });
  await fc.assert(
    fc.asyncProperty(steps, async (all) => {
      const { start, end, running } = aLimiter(2, 1);
      const tasks: Promise<void>[] = [];
      for (const step of all) {
        if (typeof step === 'string') tasks.push(start(`${step}${tasks.length}`));
        else if (running().length > 0) await end(running()[step % running().length]!);
        await settle();
        t.true(running().length <= 3);
        for (const ofParty of Map.groupBy(running(), (name) => name[0]).values()) t.true(ofParty.length <= 2);
      }
      while (running().length > 0) await end(running()[0]!);
      await Promise.all(tasks);
    }),
  );
});
