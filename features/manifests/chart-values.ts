/** Merges the values of a chart as Helm's `--values` and k3s' `spec.set` do. Pure. */
import { isJsonObject, type JsonObject, setOwn, valueAt } from '../../schemas/patch/json-value.js';

/** Helm's limit, which keeps a short key from allocating a huge list. */
const INDEX_MAX = 65_536;
const DEPTH_MAX = 30;
/** A name, in which a backslash escapes the next character, with its list indexes. */
const SEGMENT = /((?:\\.|[^\\.[=,])+)((?:\[\d+\])*)(?:\.(?!$)|$)/sy;

/** Maps are merged recursively. Anything else is replaced. */
export function mergeValues(base: JsonObject, override: JsonObject): JsonObject {
  const merged = { ...base };
  for (const [key, value] of Object.entries(override)) {
    const before = valueAt(merged, key);
    setOwn(merged, key, isJsonObject(before) && isJsonObject(value) ? mergeValues(before, value) : value);
  }
  return merged;
}

/** `key` is as in `helm --set`, such as `hosts[0].name` or `labels.example\.org/team`. Throws one line. */
export const withSetValue = (values: JsonObject, key: string, value: unknown): JsonObject =>
  withValue(values, stepsOf(key), typedValue(value)) as JsonObject;

const unescaped = (text: string): string => text.replace(/\\(.)/gs, '$1');

function stepsOf(key: string): readonly (string | number)[] {
  const steps: (string | number)[] = [];
  SEGMENT.lastIndex = 0;
  do {
    const [, name, indexes = ''] = SEGMENT.exec(key) ?? [];
    if (name === undefined) throw new Error(`${JSON.stringify(key)} is not a valid key`);
    steps.push(unescaped(name), ...(indexes.match(/\d+/g) ?? []).map(Number));
  } while (SEGMENT.lastIndex < key.length);
  if (steps.length > DEPTH_MAX || steps.some((step) => typeof step === 'number' && step > INDEX_MAX))
    throw new Error(`the key ${JSON.stringify(key)} is nested too deeply, or has an index above ${INDEX_MAX}`);
  return steps;
}

/** k3s passes numbers, true, false and null to `--set`. It passes the rest to `--set-string`, with commas escaped. */
function typedValue(value: unknown): unknown {
  if (typeof value === 'object' && value !== null && !(value instanceof Number))
    throw new Error('a value must be a string, a number or a boolean; use valuesContent for maps and lists');
  if (typeof value !== 'string') return value;
  if (/^(true|false|null)$/i.test(value)) return JSON.parse(value.toLowerCase());
  return /^\{.*\}$/s.test(value) ? [unescaped(value.slice(1, -1))] : unescaped(value);
}

function withValue(target: unknown, [step, ...rest]: readonly (string | number)[], value: unknown): unknown {
  if (step === undefined) return value;
  if (typeof step === 'number') {
    const list: readonly unknown[] = Array.isArray(target) ? target : [];
    const length = Math.max(list.length, step + 1);
    return Array.from({ length }, (_, at) => (at === step ? withValue(list[at], rest, value) : (list[at] ?? null)));
  }
  const map = { ...(isJsonObject(target) ? target : {}) };
  setOwn(map, step, withValue(valueAt(map, step), rest, value));
  return map;
}
