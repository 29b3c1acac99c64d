/** The facts about Kubernetes' API types that import/main.ts extracted and that the build step reads. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { FieldShape, TypeShape } from '../../schemas/openapi/table.js';
import { alphaFields } from './alpha-fields.js';

export interface ExtractedField extends FieldShape {
  /** The protobuf field number. `2.1` is field 1 of the message in field 2, which JSON inlines. */
  number?: string;
}

export interface ExtractedType extends TypeShape {
  fields: Record<string, ExtractedField>;
}

/** Keyed by full definition name. Scalars (Quantity) and arbitrary JSON (RawExtension) are omitted. */
export type ExtractedTypes = Readonly<Record<string, ExtractedType>>;

export const checkout = fileURLToPath(new URL('../../..', import.meta.url));
export const extractFile = `${checkout}tools/openapi/kubernetes-types.json`;

export function readExtract(): { version: string; types: ExtractedTypes } {
  return JSON.parse(readFileSync(extractFile, 'utf8'));
}

const mapValues = <From, To>(record: Readonly<Record<string, From>>, convert: (value: From, name: string) => To) =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [name, convert(value, name)]));

/** Shortens `io.k8s.api.core.v1.Pod` to `core.Pod`. */
export function shortNameOf(type: string): string {
  const [group, , name] = type.split('.').slice(-3);
  return `${group}.${name}`;
}

export const isAlpha = (type: string, field: string): boolean =>
  alphaFields[shortNameOf(type)]?.includes(field) ?? false;

function adjustField(field: FieldShape, type: string, name: string): FieldShape {
  if (isAlpha(type, name)) return { ...field, alpha: true };
  // Older Python clients refuse a whole list of EndpointSlices if one has Go's `endpoints: null`.
  return `${shortNameOf(type)}.${name}` === 'discovery.EndpointSlice.endpoints' ? { ...field, unset: [] } : field;
}

export function tableOf(types: ExtractedTypes): Record<string, TypeShape> {
  return mapValues(types, (shape, type) => ({
    ...shape,
    fields: mapValues(shape.fields, ({ number: _number, ...field }, name) => adjustField(field, type, name)),
  }));
}

/** Returns `name=1 hostPath=2.1 …` for each type. Lists are omitted, because they never occur in request bodies. */
export function fieldNumbersOf(types: ExtractedTypes): Record<string, string> {
  const messages = Object.entries(types).filter(([, { gvk, fields }]) => !(gvk && fields['items']));
  return mapValues(Object.fromEntries(messages), ({ fields }) =>
    Object.entries(fields)
      .flatMap(([name, { number }]) => (number ? [`${name}=${number}`] : []))
      .join(' '),
  );
}
