/** Turns the objects that `reconcile` returned into the manifests to apply. Pure. */
import { controllerOf, type ObjectKey, type OwnerReference } from '../../schemas/meta/object.js';
import { Secret } from '../definitions/built-in-kinds.js';
import type { Kind, Manifest } from '../definitions/kind.js';
import type { Operator } from '../definitions/operator.js';
import { CHILD_LABEL, isSameKind } from '../manifests/names.js';
import { keyOfManifest } from './object-api.js';

export interface DesiredChild {
  readonly kind: Kind;
  readonly manifest: Manifest;
  /** Whether it was returned as `children` gave it, and so is left as it is. */
  readonly isKept: boolean;
}

export const idOf = ({ apiVersion, kind }: Kind, key: ObjectKey): string => `${apiVersion} ${kind} ${key}`;

/** What the API server sets. A copy of another object's metadata has them, and they would act as preconditions. */
const SERVER_METADATA = {
  uid: undefined,
  resourceVersion: undefined,
  generation: undefined,
  creationTimestamp: undefined,
  managedFields: undefined,
};

/** Fills in the current object's namespace. */
export function inNamespace(kind: Kind, manifest: Manifest, fallback: string | undefined): Manifest {
  const namespace = kind.namespaced ? manifest.metadata.namespace || fallback : undefined;
  if (kind.namespaced && !namespace) throw new Error(`${kind.kind} ${manifest.metadata.name} needs metadata.namespace`);
  return { ...manifest, metadata: { ...manifest.metadata, namespace } };
}

export function withChildLabel(manifest: Manifest, operator: string): Manifest {
  const labels = { ...manifest.metadata.labels, [CHILD_LABEL]: operator };
  return { ...manifest, metadata: { ...manifest.metadata, labels } };
}

/** Server-side apply does not remove a key that was written through `stringData`. */
function withoutStringData(secret: Manifest & { data?: object; stringData?: Record<string, string> }): Manifest {
  const { stringData, ...rest } = secret;
  if (!stringData) return secret;
  const encoded = Object.entries(stringData).map(([key, text]) => [key, Buffer.from(text).toString('base64')]);
  return { ...rest, data: { ...rest.data, ...Object.fromEntries(encoded) } } as Manifest;
}

/** Returns the children by `idOf`. Throws if any is invalid, so that none is written. */
export function desiredChildren(
  { name, owns = [] }: Operator,
  owner: OwnerReference,
  namespace: string | undefined,
  manifests: readonly Manifest[],
): Map<string, DesiredChild> {
  if (!Array.isArray(manifests) || !manifests.every((one) => one?.metadata))
    throw new Error('children must be a list of objects, such as ConfigMap.of(name, { data })');
  const desired = new Map<string, DesiredChild>();
  for (const given of manifests as readonly Manifest[]) {
    const kind = owns.find((owned) => isSameKind(owned, given));
    if (!kind) throw new Error(`cannot write a child of kind ${given.kind}: add it to owns`);
    if (!given.metadata.name) throw new Error(`a child of kind ${kind.kind} has no name: derive one from its owner's`);
    const { metadata, ...body } = withChildLabel(inNamespace(kind, given, namespace), name);
    const others = (metadata.ownerReferences ?? []).filter(({ uid }) => uid !== owner.uid);
    const manifest = { ...body, metadata: { ...metadata, ...SERVER_METADATA, ownerReferences: [...others, owner] } };
    const key = keyOfManifest(manifest);
    if (namespace && metadata.namespace !== namespace)
      throw new Error(`the child ${kind.kind} ${key} must be in its owner's namespace, ${namespace}`);
    if (desired.has(idOf(kind, key))) throw new Error(`the child ${kind.kind} ${key} was returned twice`);
    const isKept = Object.isFrozen(given) && controllerOf(given)?.uid === owner.uid && Boolean(given.metadata.uid);
    desired.set(idOf(kind, key), {
      kind,
      isKept,
      manifest: isSameKind(kind, Secret) ? withoutStringData(manifest) : manifest,
    });
  }
  return desired;
}

/** Whether `whole` has every field of `part`, with the same value. */
export function isContainedIn(part: unknown, whole: unknown): boolean {
  if (part === undefined) return true;
  if (typeof part !== 'object' || part === null || typeof whole !== 'object' || whole === null) return part === whole;
  if (Array.isArray(part) && part.length !== (whole as unknown[]).length) return false;
  return Object.entries(part).every(([key, value]) => isContainedIn(value, (whole as Record<string, unknown>)[key]));
}
