/** Converts objects to the version that a webhook or a policy matched. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { WriteKind } from '../../runtime/writes/admission-plugin.js';
import { hasOwnKind } from './write-names.js';

/** Objects of a subresource's own kind are not converted. */
export function convertToVersion(version: KindDefinition, object: KubeObject, write: WriteKind): KubeObject {
  const { definition, subresource } = write;
  if (version === definition || hasOwnKind(definition, subresource)) return object;
  const stored = definition.conversion ? definition.conversion.toStored(object) : object;
  return version.conversion ? version.conversion.fromStored(stored) : stored;
}
