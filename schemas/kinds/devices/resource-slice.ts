/** resource.k8s.io/v1 ResourceSlice: the devices of a pool, as their driver publishes them. */
import type { IDevice, IResourcePool, IResourceSliceSpec } from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { IMMUTABLE, invalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkCounterSet, checkDevice, checkNodeSelectionFields } from './device.js';
import { checkDriverName, checkList, checkPoolName, DEVICE_GROUP } from './device-rules.js';
import type { RuleContext } from '../kind.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';

type ResourceSlice = KubeObject & { spec?: Partial<IResourceSliceSpec> };

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const DEVICES_MAX = 128;
/** Devices with taints or counters are more expensive to process, so their limit is lower. */
const INTRICATE_DEVICES_MAX = 64;
const COUNTER_SETS_MAX = 8;
const UNSET_OR_NOT_EMPTY = 'must be either unset or set to a non-empty string';
const ONE_NODE_SELECTION =
  'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required';
/** List-valued attributes. They are alpha. */
const LISTS = ['bools', 'ints', 'strings', 'versions'] as const;

function dropAlpha(device: IDevice): void {
  for (const attribute of Object.values(device.attributes ?? {})) for (const field of LISTS) delete attribute[field];
}

function prepare({ spec }: ResourceSlice, { nowMs }: RuleContext): void {
  for (const device of spec?.devices ?? []) {
    dropAlpha(device);
    for (const taint of device.taints ?? []) taint.timeAdded ??= formatTime(nowMs);
  }
}

function checkPool(errors: Errors, pool: Partial<IResourcePool>): void {
  const path = SPEC.child('pool');
  const { resourceSliceCount = 0, generation = 0 } = pool;
  checkPoolName(errors, path.child('name'), pool.name);
  if (resourceSliceCount <= 0) {
    errors.push(invalid(path.child('resourceSliceCount'), resourceSliceCount, 'must be greater than zero'));
  }
  if (generation < 0) {
    errors.push(invalid(path.child('generation'), generation, 'must be greater than or equal to zero'));
  }
}

function checkSliceNodeSelection(errors: Errors, spec: Partial<IResourceSliceSpec>): void {
  const found = checkNodeSelectionFields(errors, SPEC, spec, UNSET_OR_NOT_EMPTY);
  const terms = spec.nodeSelector?.nodeSelectorTerms;
  if (spec.nodeSelector && terms?.length !== 1) {
    const at = SPEC.child('nodeSelector').child('nodeSelectorTerms');
    errors.push(invalid(at, terms ?? null, 'must have exactly one node selector term'));
  }
  if (spec.perDeviceNodeSelection) found.push('`perDeviceNodeSelection`');
  else if (spec.perDeviceNodeSelection === false) {
    errors.push(invalid(SPEC.child('perDeviceNodeSelection'), false, 'must be either unset or set to true'));
  }
  if (found.length === 0) errors.push(required(SPEC, ONE_NODE_SELECTION));
  else if (found.length > 1) {
    errors.push(invalid(SPEC, `{${found.join(', ')}}`, `${ONE_NODE_SELECTION}, but multiple fields are set`));
  }
}

const isIntricate = ({ taints, consumesCounters }: IDevice) => Boolean(taints?.length || consumesCounters?.length);

function validate({ metadata, spec = {} }: ResourceSlice): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { devices, sharedCounters } = spec;
  checkDriverName(errors, SPEC.child('driver'), spec.driver);
  checkPool(errors, spec.pool ?? {});
  checkSliceNodeSelection(errors, spec);
  if (sharedCounters && devices) errors.push(invalid(SPEC, '', 'only one of `sharedCounters` or `devices` is allowed'));
  const isPerDevice = spec.perDeviceNodeSelection === true;
  const devicesMax = devices?.some(isIntricate) ? INTRICATE_DEVICES_MAX : DEVICES_MAX;
  const checkOne = (device: IDevice, at: typeof SPEC) => checkDevice(errors, at, device, isPerDevice);
  checkList(errors, SPEC.child('devices'), devices, devicesMax, checkOne, ({ name }) => name);
  checkList(
    errors,
    SPEC.child('sharedCounters'),
    sharedCounters,
    COUNTER_SETS_MAX,
    ({ name, counters }, at) => checkCounterSet(errors, at, 'name', name, counters),
    ({ name }) => name,
  );
  return errors;
}

function validateUpdate({ spec: next = {} }: ResourceSlice, { spec: previous = {} }: ResourceSlice): FieldError[] {
  const errors: Errors = [];
  const keep = (path: typeof SPEC, after: unknown, before: unknown) => {
    if (after !== before) errors.push(invalid(path, after, IMMUTABLE));
  };
  keep(SPEC.child('pool').child('name'), next.pool?.name, previous.pool?.name);
  keep(SPEC.child('driver'), next.driver, previous.driver);
  keep(SPEC.child('nodeName'), next.nodeName, previous.nodeName);
  return errors;
}

export const resourceSlice = defineKind<ResourceSlice>({
  group: DEVICE_GROUP,
  version: 'v1',
  kind: 'ResourceSlice',
  plural: 'resourceslices',
  namespaced: false,
  schema: 'io.k8s.api.resource.v1.ResourceSlice',
  hasGeneration: true,
  selectableFields: {
    'spec.nodeName': ({ spec }: ResourceSlice) => spec?.nodeName ?? '',
    'spec.pool.name': ({ spec }: ResourceSlice) => spec?.pool?.name ?? '',
    'spec.driver': ({ spec }: ResourceSlice) => spec?.driver ?? '',
  },
  applyDefaults(slice: ResourceSlice) {
    slice.spec ??= {};
  },
  prepareForCreate: prepare,
  prepareForUpdate(next: ResourceSlice, _previous: ResourceSlice, context: RuleContext) {
    prepare(next, context);
  },
  validate,
  validateUpdate,
  warningsOf({ spec }: ResourceSlice) {
    const { driver = '' } = spec ?? {};
    if (driver === driver.toLowerCase()) return [];
    return [`spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`];
  },
  columns: [
    NAME_COLUMN,
    column('Node', 'The node that has the devices, if they are local to one node.'),
    column('Driver', 'The driver that published the devices.'),
    column('Pool', 'The pool that the devices belong to.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, spec }: ResourceSlice, nowMs) => [
    metadata.name,
    spec?.nodeName ?? '',
    spec?.driver ?? '',
    spec?.pool?.name ?? '',
    ageCell({ metadata }, nowMs),
  ],
});
