import test from 'ava';
import { type LocalStoreCopy, describeDataLoss } from '../../../../fleet/store/data-loss.js';
import type { FleetView } from '../../../../fleet/failover/view.js';

const members = ['m1', 'm2', 'm3'];
const reign: FleetView = {
  number: 7,
  members,
  store: { kind: 'reign', owner: 'm1', beat: 4, basis: 5, isOpen: true, fenceMs: 0 },
};
const election: FleetView = {
  number: 8,
  members,
  store: { kind: 'election', last: 7, basis: 5, deposed: 'm1', fenceMs: 0, answers: {} },
};
const copy = (more: Partial<LocalStoreCopy>): LocalStoreCopy => ({
  machine: 'm3',
  view: reign,
  mark: { term: 7, stream: 'x' },
  lastWrite: new Date(0),
  ...more,
});

test('the data loss warning distinguishes a complete, a slightly lagging and an outdated copy', (t) => {
  const last = /replica of the last primary, m1, and its last write was at 1970-01-01T00:00:00.000Z: later writes/;
  t.regex(describeDataLoss(copy({})), last);
  t.regex(describeDataLoss(copy({ view: election })), last);
  t.regex(describeDataLoss(copy({ machine: 'm1' })), /no acknowledged write is missing/);
  for (const mark of [undefined, { term: 3, stream: 'x' }])
    t.regex(describeDataLoss(copy({ mark })), /is OUTDATED: .* m1 may have a newer copy/);
  t.regex(describeDataLoss(copy({ view: undefined, mark: undefined })), /was a replica of the first node/);
});
