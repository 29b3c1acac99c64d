import test from 'ava';
import { choosePrimary } from '../../../../fleet/failover/choose-primary.js';
import type { ElectionVote, Election } from '../../../../fleet/failover/view.js';

const election = (answers: Readonly<Record<string, ElectionVote>>): Election => ({
  kind: 'election',
  last: 7,
  basis: 5,
  deposed: 'm1',
  fenceMs: 0,
  answers,
});
const now = (answers: Readonly<Record<string, ElectionVote>>) => choosePrimary(election(answers), false);
const later = (answers: Readonly<Record<string, ElectionVote>>) => choosePrimary(election(answers), true);

test('of two that followed the last master, the one that has followed further is elected', (t) => {
  t.deepEqual(now({ m2: { term: 7, offset: 90 }, m3: { term: 7, offset: 100 } }), { name: 'm3', term: 7 });
});

test('one answer is not enough, since the other machine may have what was confirmed', (t) => {
  t.is(later({ m2: { term: 7, offset: 90 } }), undefined);
});

test('newer data wins before more data', (t) => {
  const answers = { m1: { term: 7, offset: 10 }, m2: { term: 7, offset: 9 }, m3: { term: 5, offset: 1_000 } };
  t.deepEqual(later(answers), { name: 'm1', term: 7 });
});

test('a restarted server, an empty disk and an old one have no vote', (t) => {
  const known = { term: 7, offset: 90 };
  t.is(later({ m2: known, m3: { term: 7 } }), undefined);
  t.is(later({ m2: known, m3: { term: 0 } }), undefined);
  t.is(later({ m2: known, m3: { term: 5, offset: 100 } }), undefined);
});

test('the last master comes back by itself only after the others had their time', (t) => {
  t.is(now({ m1: { term: 7 } }), undefined);
  t.deepEqual(later({ m1: { term: 7 } }), { name: 'm1', term: 7 });
});

test('a master that died before it wrote anything has what it was elected with; other data is none', (t) => {
  t.deepEqual(later({ m1: { term: 5 } }), { name: 'm1', term: 5 });
  t.is(later({ m1: { term: 3 } }), undefined);
});
