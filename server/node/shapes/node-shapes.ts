/**
 * Parses a node shapes file (docs/guides/test-clusters.md): the sizes, zones, labels, taints, delays and failure
 * rates of simulated nodes.
 */
import type { Delay } from '../../../node-agent/containers/simulated-randomness.js';
import type { FieldError } from '../../../schemas/errors.js';
import { validateTaints } from '../../../schemas/kinds/core/taint-rules.js';
import { labelValue, qualifiedName } from '../../../schemas/meta/names.js';
import { compareQuantities, findQuantityError } from '../../../schemas/meta/quantity.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { durationMs } from '../../process/durations.js';
import { ShapesError } from './shapes-error.js';

export interface NodeShapes {
  /** Seeds the random delays and failures. */
  readonly seed: number;
  readonly shapes: readonly NodeShape[];
}

export interface NodeShape {
  readonly name: string;
  /** The number of nodes. If absent, the shape gets a share of the remaining nodes by weight. */
  readonly count: number | undefined;
  readonly weight: number;
  /** Quantities by resource name. Missing resources have a simulated node's default capacity. */
  readonly capacity: Readonly<Record<string, string>>;
  /** Assigned to nodes round-robin. */
  readonly zones: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value?: string; readonly effect: string }[];
  readonly startDelayMs: Delay;
  readonly stopDelayMs: Delay;
  readonly failureRate: number;
}

const shapeFields = [
  'name',
  'count',
  'weight',
  'cpu',
  'memory',
  'pods',
  'resources',
  'zones',
  'labels',
  'taints',
  'startDelay',
  'stopDelay',
  'failureRate',
];
const limits = { shapesMax: 100, nodesMax: 10_000, zonesMax: 100, delayMsMax: 60 * 60_000 } as const;

/** These fields are read as strings, so that `1.10` and `yes` keep their spelling. */
const textFields = ['name', 'zones', 'labels', 'taints'];

/** Throws a one-line ShapesError for the first problem. */
export function parseNodeShapes(text: Uint8Array | string): NodeShapes {
  const file = readMapping(parseYaml(text), 'the file', ['seed', 'shapes']);
  const given = list(file['shapes'], 'shapes');
  if (given.length === 0) throw new ShapesError('shapes must have at least one item');
  if (given.length > limits.shapesMax) throw new ShapesError(`shapes must have at most ${limits.shapesMax} items`);
  const shapes = given.map((shape, i) => shapeOf(shape, `shapes[${i}]`));
  const twice = shapes.find(({ name }, i) => shapes.findIndex((other) => other.name === name) < i);
  if (twice) throw new ShapesError(`shapes has a duplicate name: ${twice.name}`);
  return { seed: integer(file['seed'] ?? 0, 'seed', Number.MAX_SAFE_INTEGER), shapes };
}

function shapeOf(value: unknown, at: string): NodeShape {
  const shape = readMapping(value, at, shapeFields);
  if (shape['count'] !== undefined && shape['weight'] !== undefined)
    throw new ShapesError(`${at} must not have both count and weight`);
  return {
    name: labelText(shape['name'], `${at}.name`),
    count: shape['count'] === undefined ? undefined : integer(shape['count'], `${at}.count`, limits.nodesMax),
    weight: number(shape['weight'] ?? 1, `${at}.weight`, 1_000_000),
    capacity: capacityOf(shape, at),
    zones: list(shape['zones'], `${at}.zones`, limits.zonesMax).map((zone, i) => labelText(zone, `${at}.zones[${i}]`)),
    labels: labelsOf(shape['labels'], `${at}.labels`),
    taints: taintsOf(shape['taints'], `${at}.taints`),
    startDelayMs: delay(shape['startDelay'], `${at}.startDelay`),
    stopDelayMs: delay(shape['stopDelay'], `${at}.stopDelay`),
    failureRate: number(shape['failureRate'] ?? 0, `${at}.failureRate`, 1),
  };
}

function capacityOf(shape: Readonly<Record<string, unknown>>, at: string): Record<string, string> {
  const capacity: Record<string, string> = {};
  const set = (resource: string, value: unknown, path: string) => {
    if (value !== undefined) capacity[resource] = quantity(value, path);
  };
  for (const resource of ['cpu', 'memory', 'pods']) set(resource, shape[resource], `${at}.${resource}`);
  const more = readMapping(shape['resources'] ?? {}, `${at}.resources`);
  for (const resource in more) {
    const path = `${at}.resources[${resource}]`;
    if (Object.hasOwn(capacity, resource)) throw new ShapesError(`${path} is specified twice`);
    mustBe(path, qualifiedName(resource));
    set(resource, more[resource], path);
  }
  return capacity;
}

function quantity(value: unknown, path: string): string {
  if (typeof value !== 'string' && typeof value !== 'number') throw new ShapesError(`${path} must be a quantity`);
  const problem = findQuantityError(value);
  if (problem !== undefined) throw new ShapesError(`${path}: ${problem}`);
  if (compareQuantities(value, '0') < 0) throw new ShapesError(`${path} must not be negative`);
  return String(value);
}

function labelsOf(value: unknown, path: string): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const [key, text] of Object.entries(readMapping(value ?? {}, path))) {
    mustBe(`${path}: ${key}`, qualifiedName(key));
    labels[key] = text === '' ? '' : labelText(text, `${path}[${key}]`);
  }
  return labels;
}

/** Also accepts a number, which a JSON file may have in place of a string. */
function labelText(value: unknown, path: string): string {
  if (value === undefined || value === null || typeof value === 'object' || value === '')
    throw new ShapesError(`${path} must be a non-empty string`);
  const text = String(value as string | number | boolean);
  mustBe(path, labelValue(text));
  return text;
}

function taintsOf(value: unknown, path: string): NodeShape['taints'] {
  const taints = list(value, path).map((taint, i) => {
    const fields = readMapping(taint, `${path}[${i}]`, ['key', 'value', 'effect']);
    const text = (field: string) => String((fields[field] as string | number | boolean | undefined) ?? '');
    return {
      key: text('key'),
      ...(fields['value'] === undefined ? {} : { value: text('value') }),
      effect: text('effect'),
    };
  });
  const errors: FieldError[] = [];
  validateTaints(errors, taints, path);
  if (errors[0]) throw new ShapesError(`${errors[0].field}: ${errors[0].message}`);
  return taints;
}

/** `500ms`, or a range: `200ms-2s`. */
function delay(value: unknown, path: string): Delay {
  if (value === undefined) return 0;
  const [from, to, ...more] = String(value as string)
    .split('-')
    .map((text) => oneDelay(text, path));
  if (more.length > 0 || from === undefined)
    throw new ShapesError(`${path} must be a duration or a range, such as 200ms-2s`);
  if (to === undefined) return from;
  if (to < from) throw new ShapesError(`${path} must list the shorter duration first`);
  return { minMs: from, maxMs: to };
}

function oneDelay(text: string, path: string): number {
  const ms = within(path, () => durationMs(text));
  if (ms > limits.delayMsMax) throw new ShapesError(`${path} must be at most ${limits.delayMsMax / 60_000} minutes`);
  return ms;
}

function number(value: unknown, path: string, max: number): number {
  if (typeof value === 'string' && /^\d+(\.\d+)?$/.test(value))
    throw new ShapesError(`${path} must be a number without quotes: ${value}`);
  if (typeof value !== 'number' || !(value >= 0 && value <= max))
    throw new ShapesError(`${path} must be a number from 0 to ${max}`);
  return value;
}

function integer(value: unknown, path: string, max: number): number {
  if (!Number.isInteger(value)) throw new ShapesError(`${path} must be an integer`);
  return number(value, path, max);
}

function readMapping(value: unknown, path: string, fields?: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ShapesError(`${path} must be a mapping${fields ? ` with the fields ${fields.join(', ')}` : ''}`);
  const unknown = Object.keys(value).find((field) => fields && !fields.includes(field));
  if (unknown !== undefined)
    throw new ShapesError(`${path} has an unknown field ${unknown}; valid fields are ${fields!.join(', ')}`);
  return value as Record<string, unknown>;
}

function list(value: unknown, path: string, max: number = Number.POSITIVE_INFINITY): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new ShapesError(`${path} must be a list`);
  if (value.length > max) throw new ShapesError(`${path} must have at most ${max} items`);
  return value;
}

function mustBe(path: string, messages: readonly string[]): void {
  if (messages.length > 0) throw new ShapesError(`${path}: ${messages.join('; ')}`);
}

function parseYaml(text: Uint8Array | string): unknown {
  return within('invalid YAML', () => readSettings(text, textFields));
}

function within<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new ShapesError(`${path}: ${(error as Error).message.split('\n')[0]}`);
  }
}
