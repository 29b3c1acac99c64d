import test from 'ava';
import { ReportOrder } from '../../../../actors/node-links/report-order.js';
import type { Pod, PodStatus } from '../../../../schemas/meta/object.js';

test('a report is current until the next one arrives, and a late duplicate stays stale', (t) => {
  const order = new ReportOrder();
  const first = order.begin({ incarnation: 'a', number: 1 });
  t.true(first());
  const second = order.begin({ incarnation: 'a', number: 2 });
  t.deepEqual([first(), second()], [false, true]);
  t.false(order.begin({ incarnation: 'a', number: 1 })());
  t.true(order.begin({ incarnation: 'a', number: 2 })(), 'a duplicate of the newest report is current');
});

test('the first report of a restarted agent makes the reports of its previous incarnation stale', (t) => {
  const order = new ReportOrder();
  const old = order.begin({ incarnation: 'a', number: 7 });
  const young = order.begin({ incarnation: 'b', number: 1 });
  t.deepEqual([old(), young()], [false, true]);
  t.false(order.begin({ incarnation: 'a', number: 7 })());
  t.true(young());
});

test('a report without a serial number is accepted', (t) => {
  t.true(new ReportOrder().begin(undefined)());
});

test('only readiness that another client wrote is sent back to the agent', (t) => {
  const order = new ReportOrder();
  const conditions = (status: string) => ({ conditions: [{ type: 'Ready', status }] });
  const aPod = (status: string) => ({ metadata: { uid: 'u' }, status: conditions(status) }) as unknown as Pod;
  const report = (status: string) => [{ namespace: 'd', name: 'p', uid: 'u', status: conditions(status) as PodStatus }];
  order.begin({ incarnation: 'a', number: 1 }, report('True'));
  t.is(order.foreignReadiness(aPod('True')), undefined);
  t.is(order.foreignReadiness(aPod('False')), 'False');
  order.begin({ incarnation: 'a', number: 2 }, report('False'));
  order.begin({ incarnation: 'a', number: 1 }, report('True'));
  t.is(order.foreignReadiness(aPod('False')), undefined, 'a late duplicate changes nothing');
});
