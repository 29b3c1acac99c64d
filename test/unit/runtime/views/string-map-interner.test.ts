import test from 'ava';
import { RecentStringMapInterner, StringMapInterner } from '../../../../runtime/views/string-map-interner.js';
import { fc } from '../../../harness/fast-check.js';

test('an interned map always equals its input, regardless of earlier calls', async (t) => {
  const texts = fc.dictionary(
    fc.constantFrom('a', 'b', 'ab', '1 1 a'),
    fc.constantFrom('', 'a', '1 1 bc', 'b1 0 a', '\0'),
  );
  await fc.assert(
    fc.property(fc.array(texts, { maxLength: 40 }), (asked) => {
      const shared = new StringMapInterner(5);
      for (const set of asked) t.deepEqual(shared.intern(set), set);
    }),
  );
});

test('equal maps share the first instance until the capacity is exceeded', (t) => {
  const shared = new StringMapInterner(2);
  const first = shared.intern({ app: 'web' });
  t.is(shared.intern({ app: 'web' }), first);
  shared.intern({ app: 'db' });
  shared.intern({ app: 'cache' });
  const anew = { app: 'web' };
  t.is(shared.intern(anew), anew);
});

test('undefined is returned unchanged', (t) => {
  t.is(new StringMapInterner(2).intern(undefined), undefined);
});

test('the last eight distinct maps are shared', (t) => {
  const texts = new RecentStringMapInterner();
  const opaque = texts.intern({ type: 'Opaque' });
  for (let i = 0; i < 7; i++) t.deepEqual(texts.intern({ type: `${i}` }), { type: `${i}` });
  t.is(texts.intern({ type: 'Opaque' }), opaque);
  t.deepEqual(texts.intern({ type: 'Opaque', more: 'x' }), { type: 'Opaque', more: 'x' });
  t.not(texts.intern({ type: 'Opaque' }), opaque);
});
