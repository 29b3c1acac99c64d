/** Parsed objects lack `metadata.managedFields`, which is kept as a text. Webhooks and policies see it and may change it, so it is put in for them and taken out again. */
import { managedOfSent, textOfManaged } from '../../schemas/apply/managed-fields.js';
import type { KubeObject } from '../../schemas/meta/object.js';

/** `managers` is the JSON of the list, '' where there is none. */
export function withManagers(object: KubeObject, managers: string): KubeObject {
  const { managedFields: _sent, ...metadata } = object.metadata;
  return { ...object, metadata: managers === '' ? metadata : { ...metadata, managedFields: JSON.parse(managers) } };
}

/** The list that plug-ins have left in an object that was shown with `before`. One that can't be read doesn't count. */
export function managersLeftIn({ metadata }: KubeObject, before: string): string {
  const list: unknown = metadata['managedFields'];
  if (!Array.isArray(list)) return '';
  const entries = JSON.stringify(list) === before ? undefined : managedOfSent(list);
  return entries ? textOfManaged(entries) : before;
}
