import test from 'ava';
import { FreshViews } from '../../../../runtime/reconcile/fresh-views.js';
import type { Views } from '../../../../runtime/views/view.js';

test('deleted types and their unreadable objects are forgotten, and other types are not', async (t) => {
  const of = async ({ type }: { type: string }) => ({ fresh() {}, unreadable: new Map([[type, new Error(type)]]) });
  const views = new FreshViews({ of } as unknown as Views, (type) => type !== 'deleted');
  for (const type of ['old', 'deleted', 'new']) await views.of({ type, project: () => 1 });
  t.deepEqual([...views.types], ['old', 'new']);
  t.notThrows(() => views.assertReadable('deleted'));
  t.throws(() => views.assertReadable('old'));
});
