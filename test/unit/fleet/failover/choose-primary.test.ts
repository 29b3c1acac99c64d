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

test('of two replicas of the last primary, the one with the higher offset is elected', (t) => {
  t.deepEqual(now({ m2: { term: 7, offset: 90 }, m3: { term: 7, offset: 100 } }), { name: 'm3', term: 7 });
});

test('one vote is not enough, since the other replica may hold acknowledged writes', (t) => {
  t.is(later({ m2: { term: 7, offset: 90 } }), undefined);
});

test('a higher term wins over a higher offset', (t) => {
  const answers = { m1: { term: 7, offset: 10 }, m2: { term: 7, offset: 9 }, m3: { term: 5, offset: 1_000 } };
  t.deepEqual(later(answers), { name: 'm1', term: 7 });
});

test('a restarted server, an empty disk and an outdated disk have no vote', (t) => {
  const known = { term: 7, offset: 90 };
  t.is(later({ m2: known, m3: { term: 7 } }), undefined);
  t.is(later({ m2: known, m3: { term: 0 } }), undefined);
  t.is(later({ m2: known, m3: { term: 5, offset: 100 } }), undefined);
});

test('the last primary is re-elected on its own vote only after waiting for the others', (t) => {
  t.is(now({ m1: { term: 7 } }), undefined);
  t.deepEqual(later({ m1: { term: 7 } }), { name: 'm1', term: 7 });
});

test('a primary that died before its first write is re-elected only with the data it was elected with', (t) => {
  t.deepEqual(later({ m1: { term: 5 } }), { name: 'm1', term: 5 });
  t.is(later({ m1: { term: 3 } }), undefined);
});

const restarted = (term: number, writes: number, moves = 0): ElectionVote => ({ term, position: { moves, writes } });

test('two restarted replicas elect nobody, because either disk may have been restored from a snapshot', (t) => {
  t.is(later({ m2: restarted(7, 90), m3: restarted(7, 100) }), undefined);
});

test('a last primary with less than a replica is not elected, and the newest of all three is', (t) => {
  const two = { m1: restarted(7, 50), m2: restarted(7, 90) };
  t.is(later(two), undefined);
  t.is(later({ m1: restarted(5, 500), m2: restarted(7, 90) }), undefined);
  t.deepEqual(later({ ...two, m3: restarted(7, 100) }), { name: 'm3', term: 7 });
  t.deepEqual(later({ ...two, m3: restarted(7, 10, 1) }), { name: 'm3', term: 7 }, 'a type has moved away since');
});

test('three copies elect nobody if two are empty, or if all have missed a failover', (t) => {
  t.is(later({ m1: restarted(0, 0), m2: restarted(0, 0), m3: restarted(7, 100) }), undefined);
  t.is(later({ m1: restarted(3, 1), m2: restarted(3, 2), m3: restarted(3, 3) }), undefined);
});
