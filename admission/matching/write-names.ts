/** The kind, resource, name and namespace of a write, as an AdmissionReview reports them. */
import type { KindDefinition, Subresource } from '../../schemas/kinds/kind.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';

export interface NamedKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
}

/** A subresource may have its own kind, such as Binding. */
export function kindOf(definition: KindDefinition, subresource: string): NamedKind {
  const { group, version, kind } = definition;
  const own: Partial<Subresource> = definition.subresources.find(({ name }) => name === subresource) ?? {};
  return { group: own.group ?? group, version: own.version ?? version, kind: own.kind ?? kind };
}

export const hasOwnKind = (definition: KindDefinition, subresource: string): boolean =>
  kindOf(definition, subresource).kind !== definition.kind;

/** Returns the full definition name of the objects of a write. They may be of a subresource's own kind, such as Scale. */
export function schemaOf(definition: KindDefinition, subresource: string): string {
  if (!hasOwnKind(definition, subresource)) return definition.schema;
  const { group, version, kind } = kindOf(definition, subresource);
  return `io.k8s.api.${group.split('.')[0] || 'core'}.${version}.${kind}`;
}

export const resourceOf = ({ group, version, plural }: KindDefinition) => ({ group, version, resource: plural });

/**
 * There is no name before `generateName` is resolved, or in a deletecollection. A Namespace counts as being inside
 * itself.
 */
export function nameAndNamespaceOf({ definition, key, isUnnamed, object, operation, subresource }: AdmissionRequest) {
  const isNew = operation === 'CREATE' && subresource === '';
  const { namespace, name: known } = isNew && object ? object.metadata : splitKey(key);
  const name = isUnnamed ? undefined : known;
  return { name, namespace: definition.type === 'namespaces' ? name : namespace };
}
