/** The object's name for a denial message. Falls back to `generateName`, as in Kubernetes. */
import type { KubeObject } from '../../schemas/meta/object.js';

type Named = { readonly metadata: Partial<Pick<KubeObject['metadata'], 'name' | 'generateName'>> };

export const nameForDenial = (object: Named | undefined): string =>
  object?.metadata.name || object?.metadata.generateName || 'Unknown';
