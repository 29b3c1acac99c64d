/** The examples from the appendices of the RFCs, limited to those that apply to an object. */
import test from 'ava';
import { applyJsonPatch } from '../../../../schemas/patch/json-patch.js';
import { UnprocessablePatchError } from '../../../../schemas/patch/patch-errors.js';
import { applyMergePatch } from '../../../../schemas/patch/merge-patch.js';

/** RFC 7386, appendix A: original, patch, result. */
const merges: readonly (readonly [unknown, unknown, unknown])[] = [
  [{ a: 'b' }, { a: 'c' }, { a: 'c' }],
  [{ a: 'b' }, { b: 'c' }, { a: 'b', b: 'c' }],
  [{ a: 'b' }, { a: null }, {}],
  [{ a: 'b', b: 'c' }, { a: null }, { b: 'c' }],
  [{ a: ['b'] }, { a: 'c' }, { a: 'c' }],
  [{ a: 'c' }, { a: ['b'] }, { a: ['b'] }],
  [{ a: { b: 'c' } }, { a: { b: 'd', c: null } }, { a: { b: 'd' } }],
  [{ a: [{ b: 'c' }] }, { a: [1] }, { a: [1] }],
  [
    ['a', 'b'],
    ['c', 'd'],
    ['c', 'd'],
  ],
  [{ a: 'b' }, ['c'], ['c']],
  [{ a: 'foo' }, 'bar', 'bar'],
  [{ e: null }, { a: 1 }, { e: null, a: 1 }],
  [[1, 2], { a: 'b', c: null }, { a: 'b' }],
  [{}, { a: { bb: { ccc: null } } }, { a: { bb: {} } }],
];

test('merge patches match the examples of RFC 7386', (t) => {
  for (const [original, patch, result] of merges)
    t.deepEqual(applyMergePatch({ x: original }, { x: patch }), { x: result }, JSON.stringify(patch));
});

const [foo, baz] = [{ foo: 'bar' }, { baz: 'qux', foo: 'bar' }];

/** RFC 6902, appendix A: document, operations, result; undefined where they must fail. */
const operations: readonly (readonly [name: string, object, readonly object[], unknown])[] = [
  ['A.1', foo, [{ op: 'add', path: '/baz', value: 'qux' }], baz],
  ['A.2', { foo: ['bar', 'baz'] }, [{ op: 'add', path: '/foo/1', value: 'qux' }], { foo: ['bar', 'qux', 'baz'] }],
  ['A.3', baz, [{ op: 'remove', path: '/baz' }], foo],
  ['A.4', { foo: ['bar', 'qux', 'baz'] }, [{ op: 'remove', path: '/foo/1' }], { foo: ['bar', 'baz'] }],
  ['A.5', baz, [{ op: 'replace', path: '/baz', value: 'boo' }], { baz: 'boo', foo: 'bar' }],
  [
    'A.6',
    { foo: { bar: 'baz', waldo: 'fred' }, qux: { corge: 'grault' } },
    [{ op: 'move', from: '/foo/waldo', path: '/qux/thud' }],
    { foo: { bar: 'baz' }, qux: { corge: 'grault', thud: 'fred' } },
  ],
  [
    'A.7',
    { foo: ['all', 'grass', 'cows', 'eat'] },
    [{ op: 'move', from: '/foo/1', path: '/foo/3' }],
    { foo: ['all', 'cows', 'eat', 'grass'] },
  ],
  [
    'A.8',
    { baz: 'qux', foo: ['a', 2, 'c'] },
    [
      { op: 'test', path: '/baz', value: 'qux' },
      { op: 'test', path: '/foo/1', value: 2 },
    ],
    { baz: 'qux', foo: ['a', 2, 'c'] },
  ],
  ['A.9', { baz: 'qux' }, [{ op: 'test', path: '/baz', value: 'bar' }], undefined],
  ['A.10', foo, [{ op: 'add', path: '/child', value: { grandchild: {} } }], { foo: 'bar', child: { grandchild: {} } }],
  ['A.11', foo, [{ op: 'add', path: '/baz', value: 'qux', xyz: 123 }], baz],
  ['A.12', foo, [{ op: 'add', path: '/baz/bat', value: 'qux' }], undefined],
  ['A.14', { '/': 9, '~1': 10 }, [{ op: 'test', path: '/~01', value: 10 }], { '/': 9, '~1': 10 }],
  ['A.15', { '/': 9, '~1': 10 }, [{ op: 'test', path: '/~01', value: '10' }], undefined],
  ['A.16', { foo: ['bar'] }, [{ op: 'add', path: '/foo/-', value: ['abc', 'def'] }], { foo: ['bar', ['abc', 'def']] }],
];

test('JSON patches match the examples of RFC 6902', (t) => {
  for (const [name, document, patch, result] of operations) {
    if (result) t.deepEqual(applyJsonPatch(document, patch) as unknown, result, name);
    else t.throws(() => applyJsonPatch(document, patch), { instanceOf: UnprocessablePatchError }, name);
  }
});
