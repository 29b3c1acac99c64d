import test from 'ava';
import {
  addReplicas,
  removeReplicas,
  type Seat,
} from '../../../../../features/federation/controller/allocation/division.js';
import { fc } from '../../../../harness/fast-check.js';

const seat = (name: string, fields: Partial<Seat> = {}): Seat => ({
  name,
  replicas: 0,
  weight: 100,
  group: '',
  limit: 100,
  ...fields,
});
const add = (seats: readonly Seat[], count: number, minGroups = 0) =>
  Object.fromEntries(addReplicas({ seats, workload: 'web', count, minGroups }));

test('replicas are divided in proportion to the weights, within each limit', (t) => {
  t.deepEqual(add([seat('a', { weight: 30 }), seat('b', { weight: 10 })], 8), { a: 6, b: 2 });
  t.deepEqual(add([seat('a', { weight: 30, limit: 1 }), seat('b', { weight: 10, limit: 4 })], 8), { a: 1, b: 4 });
});

test('over many workloads, the remainder goes to each of three equal members equally often', (t) => {
  const seats = ['eu-1', 'eu-2', 'eu-3'].map((name) => seat(name));
  const winners = Array.from(
    { length: 900 },
    (_, i) => [...addReplicas({ seats, workload: `uid-${i}`, count: 1 }).keys()][0],
  );
  for (const { name } of seats) t.true(Math.abs(winners.filter((winner) => winner === name).length - 300) < 50, name);
});

test('scaling in two steps equals scaling at once, and scaling down undoes the last step', async (t) => {
  const members = fc.array(fc.record({ weight: fc.integer({ min: 1, max: 50 }), group: fc.constantFrom('eu', 'us') }), {
    minLength: 1,
    maxLength: 6,
  });
  await fc.assert(
    fc.property(members, fc.nat(30), fc.nat(30), (all, first, second) => {
      const seats = all.map((fields, i) => seat(`m${i}`, fields));
      const after = (count: number) => seats.map((one) => ({ ...one, replicas: add(seats, count)[one.name] ?? 0 }));
      const step = add(after(first), second);
      const expected = after(first).map((one) => ({ ...one, replicas: one.replicas + (step[one.name] ?? 0) }));
      t.deepEqual(after(first + second), expected);
      const full = expected.map((one) => ({ ...one, limit: one.replicas }));
      t.deepEqual(Object.fromEntries(removeReplicas({ seats: full, workload: 'web', count: second })), step);
    }),
  );
});

test('groups get equal shares, whatever the number and size of their members', (t) => {
  const seats = [seat('a', { group: 'eu' }), seat('b', { group: 'eu' }), seat('c', { group: 'us', weight: 5 })];
  t.deepEqual(add(seats, 8), { a: 2, b: 2, c: 4 });
});

test('one replica is withheld for each group that is missing', (t) => {
  const seats = [seat('a', { group: 'eu' }), seat('b', { group: 'us', limit: 0 })];
  t.deepEqual(add(seats, 4, 2), { a: 3 });
  t.deepEqual(add(seats, 1, 2), { a: 1 });
});
