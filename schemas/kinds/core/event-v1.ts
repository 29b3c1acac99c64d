/** events.k8s.io/v1 Event: a view of the stored v1 Events with renamed fields. */
import type { IEvent } from '../../api/events-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import type { KubeObject } from '../../meta/object.js';
import { defineKind } from '../define-kind.js';
import { event } from './event.js';

type NewEvent = Omit<IEvent, 'metadata'> & KubeObject;

/** Maps events.k8s.io field names to stored names. All other fields have the same name in both. */
const NAMES: Readonly<Record<string, string>> = {
  regarding: 'involvedObject',
  note: 'message',
  deprecatedSource: 'source',
  deprecatedFirstTimestamp: 'firstTimestamp',
  deprecatedLastTimestamp: 'lastTimestamp',
  deprecatedCount: 'count',
  reportingController: 'reportingComponent',
};
const NEWER_NAMES = Object.fromEntries(Object.entries(NAMES).map(([newer, stored]) => [stored, newer]));

function renameFields(object: KubeObject, apiVersion: string, names: Readonly<Record<string, string>>): KubeObject {
  const { kind, apiVersion: _, metadata, ...fields } = object;
  const next: KubeObject = { kind, apiVersion, metadata };
  // Each API omits other empty strings. Responses get those that theirs always has.
  for (const name in fields)
    if (fields[name] !== '') next[Object.hasOwn(names, name) ? names[name]! : name] = fields[name];
  return next;
}

const toStored = (object: KubeObject) => renameFields({ regarding: {}, ...object }, 'v1', NAMES);

function seriesErrors({ series }: NewEvent): FieldError[] {
  const errors: FieldError[] = [];
  if (series && (series.count ?? 0) < 2) errors.push(invalid('series.count', '', 'should be at least 2'));
  if (series && !series.lastObservedTime) errors.push(required('series.lastObservedTime'));
  return errors;
}

/** An Event created through this API must not set the deprecated v1 fields. */
function validateCreate(object: NewEvent): FieldError[] {
  const errors = seriesErrors(object);
  const { eventTime, type = '', deprecatedSource: source } = object;
  if (!eventTime) errors.push(required('eventTime'));
  if (type !== 'Normal' && type !== 'Warning') errors.push(invalid('type', '', `has invalid value: ${type}`));
  const unset = 'needs to be unset';
  if (object.deprecatedFirstTimestamp) errors.push(invalid('firstTimestamp', '', unset));
  if (object.deprecatedLastTimestamp) errors.push(invalid('lastTimestamp', '', unset));
  if (object.deprecatedCount) errors.push(invalid('count', '', unset));
  if (source?.component || source?.host) errors.push(invalid('source', '', unset));
  return errors;
}

/** The immutable fields in Kubernetes' order, keyed by the names that its errors use. */
const FIXED = {
  involvedObject: 'regarding',
  reason: 'reason',
  message: 'note',
  source: 'deprecatedSource',
  firstTimestamp: 'deprecatedFirstTimestamp',
  lastTimestamp: 'deprecatedLastTimestamp',
  count: 'deprecatedCount',
  type: 'type',
  eventTime: 'eventTime',
  action: 'action',
  related: 'related',
  reportingController: 'reportingController',
  reportingInstance: 'reportingInstance',
} as const;

/** An Event is a record of what happened, so an update may only change its series. */
function validateUpdate(next: NewEvent, previous: NewEvent): FieldError[] {
  const errors = deepEqual(next.series, previous.series) ? [] : seriesErrors(next);
  for (const [path, field] of Object.entries(FIXED)) {
    if (!deepEqual(next[field] || undefined, previous[field] || undefined))
      errors.push(invalid(path, next[field], IMMUTABLE));
  }
  return errors;
}

const regarding = (field: string) => (object: NewEvent) =>
  (object.regarding as Record<string, string> | undefined)?.[field] ?? '';

export const eventV1 = defineKind<NewEvent>({
  group: 'events.k8s.io',
  version: 'v1',
  kind: 'Event',
  plural: 'events',
  type: event.type,
  shortNames: event.shortNames,
  schema: 'io.k8s.api.events.v1.Event',
  createOnUpdate: true,
  conversion: { toStored, fromStored: (object) => renameFields(object, 'events.k8s.io/v1', NEWER_NAMES) },
  selectableFields: {
    ...Object.fromEntries(
      ['kind', 'namespace', 'name', 'uid', 'apiVersion', 'resourceVersion', 'fieldPath'].map((field) => {
        return [`regarding.${field}`, regarding(field)];
      }),
    ),
    reason: (object: NewEvent) => object.reason ?? '',
    reportingController: (object: NewEvent) => object.reportingController ?? '',
    type: (object: NewEvent) => object.type ?? '',
  },
  applyDefaults: (object: NewEvent) => event.applyDefaults(object),
  validate: (object: NewEvent) => event.validate(toStored(object)),
  validateCreate,
  validateUpdate,
  columns: event.columns,
  cells: (object: NewEvent, nowMs) => event.cells(toStored(object), nowMs),
});
