/**
 * Compiles and evaluates the CEL expressions that select devices. The variable `device` is described in
 * https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/resource-claim-v1/.
 */
import type { IDevice, IDeviceAttribute } from '../../api/resource-v1.js';
import { type Compilation, compileExpression } from '../../cel/compile-expression.js';
import { parseQuantity } from '../../cel/library/quantities.js';
import { parseSemver } from '../../cel/library/semvers.js';
import type { Declared } from '../../cel/types/declared.js';
import { BOOL, type CelType, DYN, mapOf, objectType, STRING, typeText } from '../../cel/types/type.js';
import { DataMap, type MapValue } from '../../cel/values/map-value.js';
import type { Value } from '../../cel/values/value.js';

/** Kubernetes' limit for the estimated and the actual cost of one expression. */
export const SELECTOR_COST_MAX = 1_000_000;
const ENTRIES_MAX = 32;

const scalar = (type: CelType, elementsMax = 0): Declared => ({ type, elementsMax, bytesMin: 1 });

function declareMap(keyLengthMax: number, element: Declared): Declared {
  const key = scalar(STRING, keyLengthMax);
  return { type: mapOf(STRING, element.type), elementsMax: ENTRIES_MAX, bytesMin: 2, key, element };
}

const byDomain = (value: Declared): Declared => declareMap(63, declareMap(32, value));

const FIELDS: ReadonlyMap<string, Declared> = new Map([
  ['driver', scalar(STRING, 63)],
  ['allowMultipleAllocations', scalar(BOOL, 1)],
  ['attributes', byDomain(scalar(DYN, 64))],
  ['capacity', byDomain(scalar(objectType('kubernetes.Quantity', () => undefined)))],
]);

const DEVICE = objectType('kubernetes.DRADevice', (name) => FIELDS.get(name)?.type);
const VARIABLES = new Map([['device', { ...scalar(DEVICE), fields: FIELDS }]]);

/** The errors are Kubernetes' messages. */
export function compileSelector(text: string): Compilation {
  const compiled = compileExpression(text, VARIABLES, undefined, { hasBind: true });
  if ('errors' in compiled) return { errors: `compilation failed: ${compiled.errors}` };
  const { type } = compiled.expression;
  if (type.kind === 'bool' || type.kind === 'dyn') return compiled;
  return { errors: `must evaluate to bool or the unknown type, not ${typeText(type)}` };
}

/** The name of an attribute or capacity is in its driver's domain unless it has its own. */
export const qualify = (name: string, driver: string): string => (name.includes('/') ? name : `${driver}/${name}`);

const asValue = (value: unknown): Value => value as Value;
const EMPTY = new DataMap({}, asValue);

/** Looking up an unknown domain gives an empty map. */
class DomainMap extends DataMap {
  override find(key: Value): Value {
    return super.find(key) ?? EMPTY;
  }

  override has(key: Value): boolean {
    return super.find(key) !== undefined;
  }
}

function groupByDomain<T>(entries: Readonly<Record<string, T>>, driver: string, adapt: (entry: T) => Value): MapValue {
  const domains: Record<string, Record<string, T>> = Object.create(null);
  for (const [name, entry] of Object.entries(entries)) {
    const qualified = qualify(name, driver);
    const slash = qualified.indexOf('/');
    (domains[qualified.slice(0, slash)] ??= Object.create(null))[qualified.slice(slash + 1)] = entry;
  }
  return new DomainMap(domains, (names) => new DataMap(names as Record<string, T>, (entry) => adapt(entry as T)));
}

function attributeValue({ bool, int, string, version }: IDeviceAttribute): Value {
  if (version !== undefined) return parseSemver(version);
  return int === undefined ? (bool ?? string ?? null) : BigInt(int);
}

/** Returns the value of the variable `device`. */
export function deviceVariable(driver: string, device: IDevice): Value {
  const fields = {
    driver,
    allowMultipleAllocations: device.allowMultipleAllocations === true,
    attributes: groupByDomain(device.attributes ?? {}, driver, attributeValue),
    capacity: groupByDomain(device.capacity ?? {}, driver, ({ value }) => parseQuantity(String(value ?? 0))),
  };
  return new DataMap(fields, asValue);
}
