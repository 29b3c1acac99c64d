/** The objects that have an operator's finalizer. Without the operator, they can never be deleted. */
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import type { Kind } from '../../../sdk/definitions/kind.js';
import { finalizerOf, KIND_ANNOTATION } from '../../../sdk/manifests/names.js';
import { hasCode } from '../../../sdk/runner/object-api.js';
import type { ExtensionCluster } from './extension-cluster.js';

/** The kind that an installed operator reconciles. Undefined for other extensions. */
export function operatorKindOf(parts: readonly KubeObject[]): Kind | undefined {
  const annotation = parts.map(({ metadata }) => metadata.annotations?.[KIND_ANNOTATION]).find(Boolean);
  return annotation === undefined ? undefined : (JSON.parse(annotation) as Kind);
}

export const describeObjects = (objects: readonly KubeObject[], { plural }: Kind): string =>
  `${objects.length} of the ${plural}, such as ${keyOfObject(objects[0]!)},`;

export async function findHeld(cluster: ExtensionCluster, name: string, kind: Kind): Promise<KubeObject[]> {
  return (await cluster.list(kind)).filter(({ metadata }) => metadata.finalizers?.includes(finalizerOf(name)));
}

/** Removes the finalizer. Returns true if no object had it. */
export async function releaseHeld(cluster: ExtensionCluster, name: string, kind: Kind): Promise<boolean> {
  const held = await findHeld(cluster, name, kind);
  for (const object of held) {
    const { finalizers = [], resourceVersion } = object.metadata;
    const metadata = { finalizers: finalizers.filter((one) => one !== finalizerOf(name)), resourceVersion };
    await cluster.objects.patch(kind, keyOfObject(object), { metadata }).catch((error: unknown) => {
      if (!hasCode(error, 404, 409)) throw error;
    });
  }
  return held.length === 0;
}
