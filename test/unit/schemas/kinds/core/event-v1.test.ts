import test from 'ava';
import { event } from '../../../../../schemas/kinds/core/event.js';
import { eventV1 } from '../../../../../schemas/kinds/core/event-v1.js';

const newer = {
  kind: 'Event',
  apiVersion: 'events.k8s.io/v1',
  metadata: { name: 'web.1', namespace: 'default' },
  regarding: { kind: 'Pod', name: 'web', namespace: 'default' },
  note: 'done',
  reason: 'Pulled',
  action: 'Pulling',
  type: 'Normal',
  eventTime: '2026-01-01T00:00:00.000000Z',
  reportingController: 'kubelet',
  reportingInstance: 'node-a',
} as any;

test('an Event round-trips between events.k8s.io/v1 and core v1', (t) => {
  const stored = eventV1.conversion!.toStored(newer);
  t.like(stored, { apiVersion: 'v1', message: 'done', involvedObject: newer.regarding, reportingComponent: 'kubelet' });
  t.deepEqual(event.validate(stored), []);
  t.deepEqual(eventV1.conversion!.fromStored(stored), newer);
  t.is(eventV1.type, event.type);
  t.is(eventV1.selectableFields['regarding.name']?.(newer), 'web');
  t.deepEqual(eventV1.cells(newer, 0), event.cells(stored, 0));
});

test('events.k8s.io/v1 validates strictly on create, and lets an update change only the series', (t) => {
  t.deepEqual(eventV1.validateCreate?.(newer), []);
  const older = { ...newer, eventTime: undefined, deprecatedCount: 2, series: { count: 1 } };
  t.deepEqual(
    eventV1.validateCreate?.(older).map(({ field }) => field),
    ['series.count', 'series.lastObservedTime', 'eventTime', 'count'],
  );
  const next = { ...newer, note: 'more', series: { count: 2, lastObservedTime: newer.eventTime } };
  t.deepEqual(
    eventV1.validateUpdate?.(next, newer).map(({ field }) => field),
    ['message'],
  );
});
