/** The devices of a ResourceSlice. */
import type { ICounterSet, IDevice, IDeviceAttribute, IDeviceTaint } from '../../api/resource-v1.js';
import { invalid, pushInvalid, required, tooLong, tooMany } from '../../meta/field-errors.js';
import { dns1123Label, dns1123Subdomain, labelValue, qualifiedName } from '../../meta/names.js';
import type { Input } from '../input.js';
import { checkCapacity } from './device-capacity.js';
import { checkBindingConditions, checkDeviceKey, checkList, checkTaintEffect } from './device-rules.js';
import { checkLabel, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { checkNodeSelector } from '../pod/pod-scheduling.js';

/** The fields that select the nodes from which a device or a whole slice is accessible. */
type NodeSelection = Pick<IDevice, 'nodeName' | 'nodeSelector' | 'allNodes'>;

const ENTRIES_MAX = 32;
const VALUE_BYTES_MAX = 64;
const TAINTS_MAX = 16;
const CONSUMPTIONS_MAX = 2;
const COUNTERS_MAX = 32;
const NUMBER = '(0|[1-9]\\d*)';
const PRERELEASE = '(0|[1-9]\\d*|\\d*[a-zA-Z-][0-9a-zA-Z-]*)';
const BUILD = '[0-9a-zA-Z-]+';
const SEMVER = new RegExp(
  `^${NUMBER}\\.${NUMBER}\\.${NUMBER}(-${PRERELEASE}(\\.${PRERELEASE})*)?(\\+${BUILD}(\\.${BUILD})*)?$`,
);
const PER_DEVICE = 'is set to true in the ResourceSlice spec';
const ONE_NODE_SELECTION = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when \`perDeviceNodeSelection\` ${PER_DEVICE}`;

/** Validates the node selection fields and returns the names of those that are set. The caller requires exactly one. */
export function checkNodeSelectionFields(
  errors: Errors,
  path: Path,
  selection: NodeSelection,
  whenEmpty: string,
): string[] {
  const { nodeName, nodeSelector, allNodes } = selection;
  const found: string[] = [];
  if (nodeName !== undefined) {
    if (nodeName) found.push('`nodeName`');
    if (nodeName) pushInvalid(errors, path.child('nodeName'), nodeName, dns1123Subdomain(nodeName));
    else errors.push(invalid(path.child('nodeName'), nodeName, whenEmpty));
  }
  if (nodeSelector) {
    found.push('`nodeSelector`');
    checkNodeSelector(errors, path.child('nodeSelector'), nodeSelector);
  }
  if (allNodes) found.push('`allNodes`');
  else if (allNodes === false) {
    errors.push(invalid(path.child('allNodes'), false, 'must be either unset or set to true'));
  }
  return found;
}

function checkDeviceNodeSelection(errors: Errors, path: Path, device: IDevice, isPerDevice: boolean): void {
  const { nodeName, nodeSelector, allNodes } = device;
  if (!isPerDevice) {
    if (nodeName === undefined && nodeSelector === undefined && allNodes === undefined) return;
    const reason = `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if \`perDeviceNodeSelection\` ${PER_DEVICE}`;
    return void errors.push(invalid(path, undefined, reason));
  }
  const found = checkNodeSelectionFields(errors, path, device, 'must not be empty');
  if (found.length === 0) errors.push(required(path, ONE_NODE_SELECTION));
  else if (found.length > 1) errors.push(invalid(path, `{${found.join(', ')}}`, ONE_NODE_SELECTION));
}

function checkAttribute(errors: Errors, path: Path, attribute: IDeviceAttribute): void {
  const { string, version } = attribute;
  if (string !== undefined && Buffer.byteLength(string) > VALUE_BYTES_MAX) {
    errors.push(tooLong(path.child('string'), '', VALUE_BYTES_MAX));
  }
  if (version !== undefined) {
    const at = path.child('version');
    if (version.length > VALUE_BYTES_MAX) errors.push(tooLong(at, '', VALUE_BYTES_MAX));
    else if (!SEMVER.test(version)) {
      errors.push(invalid(at, version, 'must be a string compatible with semver.org spec 2.0.0'));
    }
  }
  const count = Object.keys(attribute).length;
  if (count !== 1) errors.push(invalid(path, count === 0 ? '' : attribute, 'exactly one value must be specified'));
}

export function checkTaint(errors: Errors, path: Path, { key = '', value, effect }: Input<IDeviceTaint>): void {
  pushInvalid(errors, path.child('key'), key, qualifiedName(key));
  if (value) pushInvalid(errors, path.child('value'), value, labelValue(value));
  checkTaintEffect(errors, path.child('effect'), effect);
}

function checkCounters(errors: Errors, path: Path, counters: ICounterSet['counters'] | undefined): void {
  const names = Object.keys(counters ?? {});
  if (names.length === 0) errors.push(required(path));
  else if (names.length > COUNTERS_MAX) errors.push(tooMany(path, names.length, COUNTERS_MAX));
  else for (const name of names) pushInvalid(errors, path, name, dns1123Label(name));
}

/** Validates a slice's shared counter set, or a device's consumption of one. `field` holds the set's name. */
export function checkCounterSet(
  errors: Errors,
  path: Path,
  field: 'name' | 'counterSet',
  name: string | undefined,
  counters: ICounterSet['counters'] | undefined,
): void {
  if (name) checkLabel(errors, path, field, name);
  else errors.push(required(path.child(field)));
  checkCounters(errors, path.child('counters'), counters);
}

function checkEntries(errors: Errors, path: Path, { attributes = {}, capacity = {}, ...device }: IDevice): void {
  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  if (count > ENTRIES_MAX) {
    const reason = `the total number of attributes and capacities must not exceed ${ENTRIES_MAX}`;
    return void errors.push(invalid(path, count, reason));
  }
  for (const [key, attribute] of Object.entries(attributes)) {
    checkDeviceKey(errors, path.child('attributes'), key);
    checkAttribute(errors, path.child('attributes').key(key), attribute);
  }
  for (const [key, value] of Object.entries(capacity)) {
    checkDeviceKey(errors, path.child('capacity'), key);
    checkCapacity(errors, path.child('capacity').key(key), value, device.allowMultipleAllocations === true);
  }
}

/** `isPerDevice` is true if the slice sets `perDeviceNodeSelection`. */
export function checkDevice(errors: Errors, path: Path, device: IDevice, isPerDevice: boolean): void {
  checkLabel(errors, path, 'name', device.name ?? '');
  checkEntries(errors, path, device);
  checkList(errors, path.child('taints'), device.taints, TAINTS_MAX, (taint, at) => checkTaint(errors, at, taint));
  checkList(
    errors,
    path.child('consumesCounters'),
    device.consumesCounters,
    CONSUMPTIONS_MAX,
    ({ counterSet, counters }, at) => checkCounterSet(errors, at, 'counterSet', counterSet, counters),
    ({ counterSet }) => counterSet,
  );
  checkDeviceNodeSelection(errors, path, device, isPerDevice);
  checkBindingConditions(errors, path, device);
}
