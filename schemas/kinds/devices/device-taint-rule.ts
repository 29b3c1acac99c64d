/** resource.k8s.io/v1 DeviceTaintRule: a taint that an administrator puts on all devices that match a selector. */
import type { IDeviceTaintRule } from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { validateConditions } from '../../meta/condition-validation.js';
import { pushInvalid, tooMany } from '../../meta/field-errors.js';
import { ageOf } from '../../meta/human-duration.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import { formatTime } from '../../meta/time.js';
import { AGE_COLUMN, ageCell, column, defineKind, keepMetadata, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { DefaultedObject } from '../input.js';
import type { RuleContext } from '../kind.js';
import { SPEC } from '../pod/pod-path.js';
import { checkTaint } from './device.js';
import { checkDriverName, checkPoolName, DEVICE_GROUP } from './device-rules.js';

type RuleInput = DefaultedObject<IDeviceTaintRule>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const SELECTOR = SPEC.child('deviceSelector');
const CONDITIONS_MAX = 8;

/** Tolerations count from `timeAdded`, so it starts again when the effect changes, unless the client sets it too. */
function setTimeAdded(next: RuleInput, previous: RuleInput | undefined, { nowMs }: RuleContext): void {
  const { taint = {} } = next.spec ?? {};
  const before = previous?.spec.taint;
  const isStale = before !== undefined && taint.effect !== before.effect && taint.timeAdded === before.timeAdded;
  if (!taint.timeAdded || isStale) next.spec = { ...next.spec, taint: { ...taint, timeAdded: formatTime(nowMs) } };
}

function validate({ metadata, spec }: RuleInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { driver, pool, device } = spec.deviceSelector ?? {};
  if (driver !== undefined) checkDriverName(errors, SELECTOR.child('driver'), driver);
  if (pool !== undefined) checkPoolName(errors, SELECTOR.child('pool'), pool);
  if (device !== undefined) pushInvalid(errors, SELECTOR.child('device'), device, dns1123Label(device));
  checkTaint(errors, SPEC.child('taint'), spec.taint ?? {});
  return errors;
}

function validateStatusUpdate({ status: { conditions = [] } = {} }: RuleInput): FieldError[] {
  const errors = validateConditions(conditions, 'status.conditions');
  if (conditions.length > CONDITIONS_MAX) errors.push(tooMany('status.conditions', conditions.length, CONDITIONS_MAX));
  return errors;
}

export const deviceTaintRule = defineKind<RuleInput>({
  group: DEVICE_GROUP,
  version: 'v1',
  kind: 'DeviceTaintRule',
  plural: 'devicetaintrules',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'DeviceTaintRule', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.resource.v1.DeviceTaintRule',
  sinceMinor: 37,
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,
  applyDefaults(object) {
    object.spec ??= {};
  },
  prepareForCreate(object, context) {
    object.status = {};
    setTimeAdded(object, undefined, context);
  },
  prepareForUpdate(next, previous, context) {
    next.status = previous.status;
    if (context) setTimeAdded(next, previous, context);
  },
  prepareForStatusUpdate(next, previous) {
    next.spec = previous.spec;
    keepMetadata(next, previous);
  },
  validate,
  validateStatusUpdate,
  columns: [
    NAME_COLUMN,
    column('Key', "The taint's key."),
    column('Value', "The taint's value."),
    column('Effect', 'What happens to claims that do not tolerate the taint.'),
    column('TimeAdded', 'Time since the taint got its effect.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, spec: { taint = {} } }, nowMs) => [
    metadata.name,
    taint.key ?? '',
    taint.value ?? '',
    taint.effect ?? '',
    taint.timeAdded ? ageOf(taint.timeAdded, nowMs) : '',
    ageCell({ metadata }, nowMs),
  ],
});
