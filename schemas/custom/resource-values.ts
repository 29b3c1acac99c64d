/**
 * The server-side apply schema of apiVersion, kind and metadata, which every custom resource has regardless of its CRD.
 */
import type { ValueSchema } from '../meta/value-schema.js';

const atomic = (json: ValueSchema['json']): ValueSchema => ({ ownership: 'atomic', json, fieldOf: () => undefined });

const TEXT = atomic('string');
const NUMBER = atomic('number');
const TEXTS: ValueSchema = { ownership: 'granular', isMap: true, fieldOf: () => TEXT };

const withFields = (fields: Readonly<Record<string, ValueSchema>>): ValueSchema => {
  const byName = new Map(Object.entries(fields));
  return { ownership: 'granular', fieldOf: (name) => byName.get(name) };
};

const FLAG = atomic('boolean');
const OWNER: ValueSchema = {
  ...withFields({ apiVersion: TEXT, kind: TEXT, name: TEXT, uid: TEXT, controller: FLAG, blockOwnerDeletion: FLAG }),
  ownership: 'atomic',
  json: 'map',
};

const METADATA = withFields({
  name: TEXT,
  generateName: TEXT,
  namespace: TEXT,
  selfLink: TEXT,
  uid: TEXT,
  resourceVersion: TEXT,
  generation: NUMBER,
  creationTimestamp: TEXT,
  deletionTimestamp: TEXT,
  deletionGracePeriodSeconds: NUMBER,
  labels: TEXTS,
  annotations: TEXTS,
  ownerReferences: { ownership: 'map', keys: [{ name: 'uid' }], items: OWNER, fieldOf: () => undefined },
  finalizers: { ownership: 'set', items: TEXT, fieldOf: () => undefined },
  managedFields: atomic('list'),
});

/** Returns undefined for all other fields, which the CRD's schema describes. */
export function resourceField(name: string): ValueSchema | undefined {
  return name === 'metadata' ? METADATA : name === 'apiVersion' || name === 'kind' ? TEXT : undefined;
}

/** Adds the common fields to the root of a CRD's schema. */
export const resourceValues = (root: ValueSchema): ValueSchema => ({
  ownership: root.ownership,
  fieldOf: (name) => resourceField(name) ?? root.fieldOf(name),
});
