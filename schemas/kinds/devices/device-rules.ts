/** Validation shared by the kinds of resource.k8s.io (dynamic resource allocation). */
import type { IDeviceSelector, IDeviceToleration, IOpaqueDeviceConfiguration } from '../../api/resource-v1.js';
import {
  duplicate,
  forbidden,
  invalid,
  notSupported,
  pushInvalid,
  required,
  tooLong,
  tooMany,
} from '../../meta/field-errors.js';
import { dns1123Subdomain, labelValue, qualifiedName, regexMessage } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { type Path, SPEC, STATUS } from '../pod/pod-path.js';
import { ratcheted } from '../ratcheting.js';
import { compileSelector, SELECTOR_COST_MAX } from './device-selector.js';

export const DEVICE_GROUP = 'resource.k8s.io';

const DRIVER_BYTES_MAX = 63;
const POOL_BYTES_MAX = 253;
const IDENTIFIER_BYTES_MAX = 32;
const EXPRESSION_BYTES_MAX = 10 * 1024;
const PARAMETERS_BYTES_MAX = 10 * 1024;
const SELECTORS_MAX = 32;
const BINDING_CONDITIONS_MAX = 4;
const TAINT_EFFECTS: readonly string[] = ['NoExecute', 'NoSchedule', 'None'];
const IDENTIFIER_PATTERN = '[A-Za-z_][A-Za-z0-9_]*';
const IDENTIFIER = new RegExp(`^${IDENTIFIER_PATTERN}$`);
const BAD_IDENTIFIER = regexMessage(
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'",
  IDENTIFIER_PATTERN,
  'my_name',
  'MY_NAME',
  'MyName',
);

/** Validates each item, unless the list is too long. `keyOf` returns a key that must be unique among the items. */
export function checkList<T>(
  errors: Errors,
  path: Path,
  items: readonly T[] | undefined,
  itemsMax: number,
  check: (item: T, path: Path) => void,
  keyOf?: (item: T) => string,
): void {
  if (!items) return;
  if (items.length > itemsMax) return void errors.push(tooMany(path, items.length, itemsMax));
  items.forEach((item, i) => {
    check(item, path.index(i));
  });
  if (!keyOf) return;
  const seen = new Set<string>();
  items.forEach((item, i) => {
    const key = keyOf(item);
    if (seen.has(key)) errors.push(duplicate(path.index(i), key ?? ''));
    seen.add(key);
  });
}

export const itself = (text: string): string => text;

export function checkDriverName(errors: Errors, path: Path, name = ''): void {
  if (!name) return void errors.push(required(path));
  if (name.length > DRIVER_BYTES_MAX) errors.push(tooLong(path, name, DRIVER_BYTES_MAX));
  pushInvalid(errors, path, name, dns1123Subdomain(name.toLowerCase()));
}

export function checkPoolName(errors: Errors, path: Path, name = ''): void {
  if (!name) return void errors.push(required(path));
  if (name.length > POOL_BYTES_MAX) errors.push(tooLong(path, name, POOL_BYTES_MAX));
  for (const part of name.split('/')) pushInvalid(errors, path, part, dns1123Subdomain(part));
}

function checkIdentifier(errors: Errors, path: Path, text: string): void {
  if (text.length > IDENTIFIER_BYTES_MAX) errors.push(tooLong(path, text, IDENTIFIER_BYTES_MAX));
  if (!IDENTIFIER.test(text)) errors.push(invalid(path, text, BAD_IDENTIFIER));
}

/** `[domain/]identifier`: names of attributes and capacities. */
export function checkDeviceKey(errors: Errors, path: Path, key: string): void {
  const [first = '', second, ...more] = key.split('/');
  if (second === undefined) return checkIdentifier(errors, path, first);
  if (more.length > 0) return; // Kubernetes accepts these.
  if (first) checkDriverName(errors, path, first);
  else errors.push(invalid(path, '', 'the domain must not be empty'));
  if (second) checkIdentifier(errors, path, second);
  else errors.push(invalid(path, '', 'the name must not be empty'));
}

function checkSelector(errors: Errors, path: Path, expression = ''): void {
  if (expression.trim() === '') return void errors.push(required(path));
  if (Buffer.byteLength(expression) > EXPRESSION_BYTES_MAX)
    return void errors.push(tooLong(path, expression, EXPRESSION_BYTES_MAX));
  const compiled = compileSelector(expression);
  if ('errors' in compiled) errors.push(ratcheted(invalid(path, expression, compiled.errors)));
  else if (compiled.expression.costMax > SELECTOR_COST_MAX)
    errors.push(ratcheted(forbidden(path, 'too complex, exceeds cost limit')));
}

export function checkSelectors(errors: Errors, path: Path, selectors: readonly IDeviceSelector[] | undefined): void {
  checkList(errors, path, selectors, SELECTORS_MAX, ({ cel }, at) => {
    if (cel) checkSelector(errors, at.child('cel').child('expression'), cel.expression);
    else errors.push(required(at.child('cel')));
  });
}

/** Validates driver-specific JSON. */
export function checkRawObject(errors: Errors, path: Path, value: unknown, bytesMax: number): void {
  if (value === undefined || value === null) errors.push(required(path));
  else if (Buffer.byteLength(JSON.stringify(value)) > bytesMax) errors.push(tooLong(path, '', bytesMax));
  else if (typeof value !== 'object' || Array.isArray(value)) {
    errors.push(invalid(path, '<value omitted>', 'must be a valid JSON object'));
  }
}

export function checkDeviceConfig(
  errors: Errors,
  path: Path,
  { opaque }: { opaque?: Partial<IOpaqueDeviceConfiguration> },
): void {
  const at = path.child('opaque');
  if (!opaque) return void errors.push(required(at));
  checkDriverName(errors, at.child('driver'), opaque.driver);
  checkRawObject(errors, at.child('parameters'), opaque.parameters, PARAMETERS_BYTES_MAX);
}

function checkValue(errors: Errors, path: Path, { operator, value = '' }: IDeviceToleration): void {
  const at = path.child('value');
  if (operator === 'Equal') pushInvalid(errors, at, value, labelValue(value));
  else if (operator !== 'Exists')
    errors.push(notSupported(path.child('operator'), operator ?? '', ['Equal', 'Exists']));
  else if (value) errors.push(invalid(at, value, 'must be empty for operator `Exists`'));
}

export function checkDeviceTolerations(
  errors: Errors,
  path: Path,
  tolerations: readonly IDeviceToleration[] = [],
): void {
  tolerations.forEach((toleration, i) => {
    const { key, effect } = toleration;
    const at = path.index(i);
    if (key) pushInvalid(errors, at.child('key'), key, qualifiedName(key));
    checkValue(errors, at, toleration);
    if (effect) checkTaintEffect(errors, at.child('effect'), effect);
  });
}

export function checkTaintEffect(errors: Errors, path: Path, effect = ''): void {
  if (!effect) errors.push(required(path));
  else if (!TAINT_EFFECTS.includes(effect)) errors.push(notSupported(path, effect, TAINT_EFFECTS));
}

type DeviceRequests = readonly { exactly?: { adminAccess?: boolean } }[] | undefined;

/**
 * Returns the path of the first field that requests admin access, in a claim, a claim template or (for target `status`)
 * an allocation.
 */
export function adminAccessPath(object: KubeObject, target: string): Path | undefined {
  if (target === 'status') {
    const results: readonly { adminAccess?: boolean }[] = object['status']?.allocation?.devices?.results ?? [];
    const at = results.findIndex(({ adminAccess }) => adminAccess);
    const path = STATUS.child('allocation').child('devices').child('results');
    return at < 0 ? undefined : path.index(at).child('adminAccess');
  }
  const requests: DeviceRequests = (object['spec']?.spec ?? object['spec'])?.devices?.requests;
  const at = (requests ?? []).findIndex(({ exactly }) => exactly?.adminAccess);
  return at < 0 ? undefined : SPEC.child('devices').child('requests').index(at).child('adminAccess');
}

interface BindingConditions {
  readonly bindingConditions?: readonly string[];
  readonly bindingFailureConditions?: readonly string[];
}

/** Binding conditions and binding failure conditions must be set together and must not overlap. */
export function checkBindingConditions(errors: Errors, path: Path, device: BindingConditions): void {
  const { bindingConditions: wanted = [], bindingFailureConditions: unwanted = [] } = device;
  const [first, second] = [path.child('bindingConditions'), path.child('bindingFailureConditions')];
  const checkLabel = (label: string, at: Path) => pushInvalid(errors, at, label, qualifiedName(label));
  checkList(errors, first, wanted, BINDING_CONDITIONS_MAX, checkLabel, itself);
  checkList(errors, second, unwanted, BINDING_CONDITIONS_MAX, checkLabel, itself);
  unwanted.forEach((condition, i) => {
    if (!wanted.includes(condition)) return;
    errors.push(
      invalid(second.index(i), condition, 'bindingFailureConditions must not overlap with bindingConditions'),
    );
  });
  if (wanted.length === 0 && unwanted.length > 0) {
    errors.push(invalid(first, null, 'bindingConditions are required to use bindingFailureConditions'));
  }
  if (unwanted.length === 0 && wanted.length > 0) {
    errors.push(invalid(second, null, 'bindingFailureConditions are required to use bindingConditions'));
  }
}
