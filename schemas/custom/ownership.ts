/** Derives from a CRD schema whether server-side apply treats a list or object as atomic or granular. */
import type { Ownership, ValueSchema } from '../meta/value-schema.js';
import type { JsonSchema } from './definition.js';

/** The schema of values that the CRD does not describe. */
export const UNKNOWN_VALUE: ValueSchema = { ownership: 'deduced', fieldOf: () => UNKNOWN_VALUE };

export function ownershipOf(schema: JsonSchema): Ownership {
  if (schema.type === 'array') {
    const listType = schema['x-kubernetes-list-type'];
    return listType === 'set' || listType === 'map' ? listType : 'atomic';
  }
  if (schema['x-kubernetes-map-type'] === 'atomic') return 'atomic';
  if (schema.type === 'object' || schema.properties || schema.additionalProperties) return 'granular';
  return schema['x-kubernetes-preserve-unknown-fields'] ? 'deduced' : 'atomic';
}

const JSON_NAMES = new Map<string, ValueSchema['json']>([
  ['string', 'string'],
  ['integer', 'number'],
  ['number', 'number'],
  ['boolean', 'boolean'],
  ['array', 'list'],
  ['object', 'map'],
]);

/** Returns undefined for values that may have several types. */
export const jsonOf = (type: string): ValueSchema['json'] => JSON_NAMES.get(type);
