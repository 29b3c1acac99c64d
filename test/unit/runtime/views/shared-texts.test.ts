import test from 'ava';
import fc from 'fast-check';
import { RecentTexts, SharedTexts } from '../../../../runtime/views/shared-texts.js';

test('whatever was asked before, the answer is equal to what is asked', (t) => {
  const texts = fc.dictionary(
    fc.constantFrom('a', 'b', 'ab', '1 1 a'),
    fc.constantFrom('', 'a', '1 1 bc', 'b1 0 a', '\0'),
  );
  fc.assert(
    fc.property(fc.array(texts, { maxLength: 40 }), (asked) => {
      const shared = new SharedTexts(5);
      for (const set of asked) t.deepEqual(shared.shared(set), set);
    }),
  );
});

test('of equal sets the first is held, until there are too many sets', (t) => {
  const shared = new SharedTexts(2);
  const first = shared.shared({ app: 'web' });
  t.is(shared.shared({ app: 'web' }), first);
  shared.shared({ app: 'db' });
  shared.shared({ app: 'cache' });
  const anew = { app: 'web' };
  t.is(shared.shared(anew), anew);
});

test('no labels stay no labels', (t) => {
  t.is(new SharedTexts(2).shared(undefined), undefined);
});

test('of recent sets the last eight that differ are held once', (t) => {
  const texts = new RecentTexts();
  const opaque = texts.shared({ type: 'Opaque' });
  for (let i = 0; i < 7; i++) t.deepEqual(texts.shared({ type: `${i}` }), { type: `${i}` });
  t.is(texts.shared({ type: 'Opaque' }), opaque);
  t.deepEqual(texts.shared({ type: 'Opaque', more: 'x' }), { type: 'Opaque', more: 'x' });
  t.not(texts.shared({ type: 'Opaque' }), opaque);
});
