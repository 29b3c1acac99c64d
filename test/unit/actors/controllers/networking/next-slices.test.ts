import test from 'ava';
import { nextSlices } from '../../../../../actors/controllers/networking/endpoints/next-slices.js';

const MAX = 5;
const endpoint = (address: string, ready = true): any => ({ addresses: [address], conditions: { ready } });
const http = [{ name: 'http', protocol: 'TCP', port: 80 }] as const;

/** Parses a list such as `ab!c`: endpoints a, b (not ready) and c. */
const endpoints = (text: string) => [...text.matchAll(/(\w)(!?)/g)].map(([, name, not]) => endpoint(name!, !not));
const textOf = (list: readonly any[]) =>
  list.map(({ addresses: [name], conditions }) => `${name}${conditions.ready ? '' : '!'}`).join('');

const aSlice = (name: string, text: string, more: object = {}): any => ({
  metadata: { name },
  addressType: 'IPv4',
  ports: [...http],
  endpoints: endpoints(text),
  ...more,
});

function next(before: readonly any[], wanted: string, more: { ports?: any; isUpToDate?: () => boolean } = {}): string {
  const group = { addressType: 'IPv4', ports: more.ports ?? http, endpoints: endpoints(wanted) } as const;
  const { written, removed } = nextSlices(before, [group], more.isUpToDate ?? (() => true), MAX);
  const writes = written.map((one) => `${one.slice?.metadata.name ?? 'new'}=${textOf(one.endpoints)}`);
  return [...writes, ...removed.map(({ metadata }) => `-${metadata.name}`)].join(' ');
}

const slices = (...texts: string[]) => texts.map((text, i) => aSlice(`s${i + 1}`, text));

for (const [title, before, wanted, changes] of [
  ['a Service without endpoints has one empty slice', [], '', 'new='],
  ['the empty slice is kept', [''], '', ''],
  ['only one empty slice is kept', ['', ''], '', '-s2'],
  ['removing the last endpoint leaves an empty slice', ['a'], '', 's1='],
  ['the first endpoint goes into the empty slice', [''], 'a', 's1=a'],
  ['nothing changes', ['abc'], 'cba', ''],
  ['endpoints keep their order', ['abcd'], 'dba', 's1=abd'],
  ['a changed endpoint is updated', ['abc'], 'ab!c', 's1=ab!c'],
  ['a slice is filled before another is created', [], 'abcdefg', 'new=abcde new=fg'],
  ['slices that need an update anyway are filled first', ['ab', 'cde'], 'bcdef', 's1=bf'],
  ['the fullest of the slices that need an update is filled first', ['abx', 'cdey'], 'abcdefg', 's1=ab s2=cdefg'],
  [
    'otherwise the fullest slice with room for all new endpoints is used',
    ['a', 'bcd', 'efghi'],
    'abcdefghijk',
    's2=bcdjk',
  ],
  ['a slice is created if none has room for all new endpoints', ['abcd', 'efgh'], 'abcdefghij', 'new=ij'],
  [
    'a full slice is created first, and the rest goes into an existing one',
    ['abc'],
    'abcdefghij',
    's1=abcij new=defgh',
  ],
  ['a slice that becomes empty is deleted', ['ab', 'cd'], 'ab', '-s2'],
  ['slices are not rebalanced, to minimize writes', ['a', 'b', 'c'], 'abc', ''],
] as const) {
  test(`${title}: ${before.join(',')} → ${wanted}`, (t) => {
    t.is(next(slices(...before), wanted), changes);
  });
}

test('a slice with outdated ports is reused for the new ports', (t) => {
  t.is(next(slices('ab'), 'ab', { ports: [{ ...http[0], port: 81 }] }), 's1=ab');
  t.is(next(slices('ab', 'c'), 'ab', { ports: [{ ...http[0], port: 81 }] }), 's1=ab -s2');
});

test('a slice of another IP family is deleted, because addressType is immutable', (t) => {
  t.is(next([aSlice('old', 'ab', { addressType: 'IPv6' })], 'ab'), 'new=ab -old');
});

test('the order of ports makes no difference', (t) => {
  const ports = [{ name: 'x', protocol: 'TCP', port: 1 }, http[0]];
  t.is(next([aSlice('s1', 'ab', { ports: ports.toReversed() })], 'ab', { ports }), '');
});

test('a slice with outdated metadata is rewritten', (t) => {
  t.is(next(slices('ab', 'cd'), 'abcd', { isUpToDate: () => false }), 's1=ab s2=cd');
});
