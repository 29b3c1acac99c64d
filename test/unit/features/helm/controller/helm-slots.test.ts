import test from 'ava';
import { HelmSlots, type Purpose } from '../../../../../features/helm/controller/helm-slots.js';

function createSlots() {
  const time = { ms: 0 };
  const slots = new HelmSlots({ monotonic: () => time.ms });
  let count = 0;
  /** Returns the function that ends the Helm, if it has started. */
  const start = (namespace: string, purpose: Purpose = 'chart', name = `r${count++}`) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const running = slots.tryAlone({ namespace, name }, purpose, () => promise);
    return running && (() => Promise.resolve(resolve()).then(() => running));
  };
  const fill = (namespaceOf: (i: number) => string, purpose?: Purpose) =>
    Array.from({ length: 20 }, (_, i) => start(namespaceOf(i), purpose) ?? []).flat();
  return { time, start, fill };
}

test('one namespace leaves slots to the others, and all namespaces leave some to the cluster', (t) => {
  const { fill } = createSlots();
  t.is(fill(() => 'a').length, 4);
  t.is(fill(() => 'a', 'rollback').length, 2);
  t.is(fill(() => 'a', 'clusterChart').length, 0);
  t.is(fill((i) => `team-${i}`).length, 2);
  t.is(fill((i) => `team-${i}`, 'rollback').length, 1);
  t.is(fill((i) => `addon-${i}`, 'clusterChart').length, 2);
});

test('a release has one Helm at a time', async (t) => {
  const { start } = createSlots();
  const end = start('a', 'chart', 'shop')!;
  t.falsy(start('a', 'rollback', 'shop'));
  await end();
  t.truthy(start('a', 'rollback', 'shop'));
});

test('a free slot goes to the namespace with fewer Helms', async (t) => {
  const { start, fill } = createSlots();
  start('b');
  const [end] = fill(() => 'a');
  t.falsy(start('b'));
  await end!();
  t.falsy(start('a'));
  t.truthy(start('b'));
});

test('a free slot goes to the namespace that has waited longest, unless it no longer asks', async (t) => {
  const { time, start, fill } = createSlots();
  const [first, second] = fill((i) => `team-${i}`);
  await first!();
  t.falsy(start('team-0') ?? start('team-9'));
  t.truthy(start('team-8'));
  await second!();
  time.ms += 60_000;
  t.truthy(start('team-0'));
});
