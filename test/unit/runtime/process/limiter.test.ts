import test from 'ava';
import { Limiter } from '../../../../runtime/process/limiter.js';

test('the limiter caps concurrency, runs urgent tasks first and frees the slot of a failed task', async (t) => {
  const limiter = new Limiter(1);
  const order: string[] = [];
  let release = () => {};
  const first = limiter.run(() => new Promise<void>((resolve) => (release = resolve)));
  const task = (name: string, isUrgent: boolean) =>
    limiter
      .run(async () => {
        order.push(name);
        if (name === 'fails') throw new Error(name);
      }, isUrgent)
      .catch(() => {});
  const rest = [task('waits', false), task('fails', true), task('urgent', true)];
  await Promise.resolve();
  t.deepEqual(order, []);
  release();
  await Promise.all([first, ...rest]);
  t.deepEqual(order, ['fails', 'urgent', 'waits']);
});

test('urgent tasks that keep coming do not starve another task', async (t) => {
  const limiter = new Limiter(1);
  let urgentRuns = 0;
  const urgent = Array.from({ length: 100 }, () => limiter.run(async () => urgentRuns++, true));
  t.is(await limiter.run(async () => urgentRuns), 17);
  await Promise.all(urgent);
});
