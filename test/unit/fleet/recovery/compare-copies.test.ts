import test from 'ava';
import type { Election, FleetView } from '../../../../fleet/failover/view.js';
import { planManualElection, type StoreCopy } from '../../../../fleet/store/compare-copies.js';
import { describeManualElection } from '../../../../fleet/recovery/elect-newest.js';
import { describeStoreWait } from '../../../../fleet/recovery/store-wait.js';

const names = ['m1', 'm2', 'm3'];
const copy = (name: string, term: number, writes: number, more: Partial<StoreCopy> = {}): StoreCopy => ({
  name,
  term,
  position: { moves: 0, writes },
  isPrimary: false,
  hasReplica: false,
  ...more,
});

function stuck(copies: readonly StoreCopy[], more: Partial<Election> = {}) {
  const answers = Object.fromEntries(copies.map(({ name, term, position }) => [name, { term, position }]));
  const store: Election = { kind: 'election', last: 7, basis: 5, deposed: 'm1', fenceMs: 0, answers, ...more };
  return { view: { number: 8, members: names, store }, copies };
}

test('a recovery elects the newer of two copies, and says what it compared', (t) => {
  const plan = planManualElection(stuck([copy('m2', 7, 90), copy('m3', 7, 100)]))!;
  t.deepEqual([plan.newest.name, plan.doubts], ['m3', []]);
  t.regex(
    describeManualElection(plan, ['m1']),
    /m3: term 7, position 100 \(the newest\)\n {2}m2: term 7, position 90 \(older\)\n.* m3 has all of them, unless/,
  );
});

test('a recovery warns if a copy is empty, unfinished or older than it can be', (t) => {
  const doubts = (...args: Parameters<typeof stuck>) => planManualElection(stuck(...args))!.doubts.join();
  t.regex(doubts([copy('m2', 0, 0), copy('m3', 7, 100)]), /m2 is empty/);
  t.regex(doubts([copy('m2', 7, 90), copy('m3', 7, 100)], { copying: ['m2'] }), /m2 had not finished copying/);
  t.regex(doubts([copy('m1', 7, 90), copy('m3', 7, 100)]), /m1, the last primary, has lost writes/);
  t.regex(doubts([copy('m2', 3, 90), copy('m3', 3, 100)]), /every copy has missed a failover/);
});

test('a recovery compares only nodes that have voted, and never elects an empty copy', (t) => {
  t.is(planManualElection(stuck([copy('m2', 7, 90), copy('m3', 7, 100)], { answers: { m2: { term: 7 } } })), undefined);
  t.is(planManualElection(stuck([copy('m2', 0, 0), copy('m3', 0, 0)])), undefined);
});

test('a store that accepts no writes says what it is waiting for, and names a command', (t) => {
  const term = { kind: 'reign', owner: 'm1', beat: 1, basis: 5, isOpen: true, fenceMs: 0 } as const;
  const view: FleetView = { number: 7, members: names, store: term };
  const primary = (hasReplica: boolean) => ({ view, copies: [copy('m1', 7, 9, { isPrimary: true, hasReplica })] });
  t.is(describeStoreWait(primary(true), names), undefined);
  t.regex(describeStoreWait(primary(false), names)!, /waiting for m2 or m3 to confirm.*store recover` on m1/);
  t.regex(
    describeStoreWait({ view: undefined, copies: [copy('m2', 7, 9)] }, names)!,
    /m1 and m3 do not respond.*store recover/,
  );
  t.regex(
    describeStoreWait(stuck([copy('m2', 7, 9), copy('m3', 7, 9)]), names)!,
    /waiting for m1, because.*Start m1 if it is off, or run/,
  );
});
