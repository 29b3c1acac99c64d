/** Generates changes of one field from the types of the OpenAPI document. About half of them are valid. */
import { type FieldShape, type ScalarType, type TypeShape, typeNamed } from '../../../../schemas/openapi/table.js';
import { oneOf, type Pick } from '../kubernetes/mechanism.js';
import type { Json } from './api-client.js';
import { widgetTypes } from './widgets.js';

/** Without a value, it removes the field. */
export interface Edit {
  readonly path: readonly (string | number)[];
  readonly value?: Json;
}

const META = 'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta';
const METADATA_FIELDS = ['labels', 'annotations', 'finalizers', 'ownerReferences', 'generateName'];
const DEPTH_MAX = 4;

const SCALARS: Readonly<Record<ScalarType, readonly Json[]>> = {
  string: ['x', 'x', 'x', 'y', 'y', 'example.test/x', '', 'A B'],
  boolean: [true, false],
  int32: [1, 1, 2, 7, 80, 0, -1],
  int64: [1, 1, 2, 7, 3600, 0, -1],
  double: [0, 1, 0.5],
  byte: ['eA==', ''],
  quantity: ['1', '1500m', '1Gi', '0.5', '1024Mi', 2, '0'],
  intOrString: [1, 80, '10%', 'x', 0],
  time: ['2020-01-01T00:00:00Z'],
  microTime: ['2020-01-01T00:00:00.000000Z'],
  jsonSchema: [true, { type: 'string' }],
  any: [{}, { a: 1 }],
};

/** Strings that are valid for fields with such names. No rule for admission can name a resource that exists. */
const TEXTS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(ip|ips|\w+IPs?|addresses|nameservers)$/, ['192.0.2.1', '192.0.2.2', '2001:db8::1']],
  [/cidr|Ranges$|^except$/i, ['192.0.2.0/24', '192.0.2.0/25', '2001:db8::/64']],
  [/^fieldPath$/, ['metadata.name', 'spec.nodeName']],
  [/path$/i, ['/x', 'x', '/y']],
  [/^operator$/, ['In', 'Exists']],
  [/^status$/, ['True', 'False']],
  [/expression$|^rule$/i, ['true', "'x'"]],
  [/^(finalizers|signerName|controller)$/, ['example.test/x', 'example.test/y', 'x']],
  [/^apiVersion$/, ['v1', 'apps/v1']],
  [/^url$/, ['https://b.example.test/x']],
];

const shapeOf = (type: string): TypeShape => widgetTypes[type] ?? typeNamed(type)!;

function fieldsOf(type: string): [string, FieldShape][] {
  const { fields, gvk } = shapeOf(type);
  const isEditable = (name: string) =>
    type === META ? METADATA_FIELDS.includes(name) : !gvk || (name !== 'apiVersion' && name !== 'kind');
  return Object.entries(fields).filter(([name]) => isEditable(name));
}

function generateItem(name: string, field: FieldShape, pick: Pick, depth: number): Json {
  if (field.ref) return generateObject(field.ref, pick, depth + 1);
  const texts = field.type === 'string' && pick(8) > 0 ? TEXTS.find(([names]) => names.test(name))?.[1] : undefined;
  return oneOf(pick, field.enum ?? texts ?? SCALARS[field.type ?? 'any']);
}

function generateValue(name: string, field: FieldShape, pick: Pick, depth: number): Json {
  const item = () => generateItem(name, field, pick, depth);
  if (!field.shape) return item();
  const items = Array.from({ length: oneOf(pick, [1, 1, 1, 1, 2, 0]) }, item);
  if (field.shape === 'list') return items;
  const keys = field.type === 'quantity' ? ['cpu', 'memory', 'storage'] : ['a', 'b', 'example.test/c'];
  return Object.fromEntries(items.map((value) => [oneOf(pick, keys), field.shape === 'map' ? value : [value]]));
}

/** Has most required fields, and one or two others. */
function generateObject(type: string, pick: Pick, depth: number): Json {
  const fields = fieldsOf(type);
  const isWanted = ({ required }: FieldShape) =>
    required ? pick(12) > 0 : depth < DEPTH_MAX && pick(2 * fields.length + 1) < 3;
  const wanted = fields.filter(([, field]) => isWanted(field));
  return Object.fromEntries(wanted.map(([name, field]) => [name, generateValue(name, field, pick, depth)]));
}

/** Prefers the parts that `object` has, so that edits reach into pod templates. */
export function generateEdit(type: string, object: Json, pick: Pick): Edit {
  const fields = fieldsOf(type).filter(([name]) => name !== 'status' || !shapeOf(type).fields['metadata']);
  if (fields.length === 0) return { path: ['unknown'], value: 1 };
  const nested = fields.filter(([name, { ref }]) => ref && ref !== META && object?.[name] !== undefined);
  const [name, field] = oneOf(pick, nested.length > 0 && pick(3) > 0 ? nested : fields);
  const present = object?.[name];
  const isList = field.shape === 'list';
  if (field.ref && (isList ? present?.length > 0 : !field.shape && (present || field.unset)) && pick(12) > 0) {
    const inner = generateEdit(field.ref, isList ? present[0] : present, pick);
    return { ...inner, path: [name, ...(isList ? [0] : []), ...inner.path] };
  }
  if (present !== undefined && pick(3) === 0) return { path: [name] };
  return { path: [name], value: generateValue(name, field, pick, 0) };
}

export function generateStatusEdit(type: string, object: Json, pick: Pick): Edit {
  const { path, value } = generateEdit(shapeOf(type).fields['status']!.ref!, object.status, pick);
  return { path: ['status', ...path], value };
}

/** Returns a copy. Missing parents are created. */
export function applyEdit(object: Json, { path: [first, ...path], value }: Edit): Json {
  if (first === undefined) return value;
  const copy = typeof first === 'number' ? [...(object ?? [])] : { ...object };
  copy[first] = applyEdit(copy[first], { path, value });
  return copy;
}

const isMap = (value: Json): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns the JSON merge patch that turns `before` into `after`. */
export function mergePatchOf(before: Json, after: Json): Json {
  if (!isMap(before) || !isMap(after)) return after ?? null;
  const changed = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
  return Object.fromEntries(changed.map((name) => [name, mergePatchOf(before[name], after[name])]));
}
