/**
 * Adds `metadata.managedFields` to objects for webhooks and policies, which may read and change it, and extracts it
 * again. Parsed objects lack the field, because it is stored as text.
 */
import { readClientManagedFields, serializeManagedFields } from '../../schemas/apply/managed-fields.js';
import type { KubeObject } from '../../schemas/meta/object.js';

/** `managers` is the JSON of the list, or '' if there is none. */
export function withManagers(object: KubeObject, managers: string): KubeObject {
  const { managedFields: _sent, ...metadata } = object.metadata;
  return { ...object, metadata: managers === '' ? metadata : { ...metadata, managedFields: JSON.parse(managers) } };
}

/** Returns the managedFields that plugins left in the object, or `before` if they left an invalid list. */
export function managersAfterAdmission({ metadata }: KubeObject, before: string): string {
  const list: unknown = metadata['managedFields'];
  if (!Array.isArray(list)) return '';
  const entries = JSON.stringify(list) === before ? undefined : readClientManagedFields(list);
  return entries ? serializeManagedFields(entries) : before;
}
