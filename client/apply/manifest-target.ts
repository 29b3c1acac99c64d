/** Resolves a manifest to the API object that it describes. */
import { unknownKindMessage } from '../../schemas/custom/crd-bundles.js';
import { pathOf, type ResourceType, shownName } from '../resource-types.js';
import type { ApiObject, Session } from '../session.js';

export interface ManifestTarget {
  readonly type: ResourceType;
  readonly name: string;
  /** Undefined for cluster-scoped types. */
  readonly namespace: string | undefined;
  readonly where: string;
  readonly displayName: string;
}

/** An error in a single manifest. The remaining manifests can still be processed. */
export class ManifestError extends Error {}

/** `given` is the value of `--namespace`. Throws ManifestError for an unknown kind, no name or a namespace mismatch. */
export function targetOf(session: Session, object: ApiObject, given: string | undefined): ManifestTarget {
  const { apiVersion, kind, metadata } = object;
  const type = session.types.find(apiVersion, kind);
  if (!type) throw new ManifestError(`error: ${unknownKindMessage(apiVersion, kind)}`);
  if (!metadata.name) throw new ManifestError(`error: a ${kind} has no metadata.name`);
  const own = type.namespaced ? metadata.namespace : undefined;
  if (own && given && own !== given)
    throw new ManifestError(
      `error: the namespace from the provided object "${own}" does not match the namespace "${given}". You must pass '--namespace=${own}' to perform this operation.`,
    );
  const namespace = type.namespaced ? own || session.namespace : undefined;
  const { name } = metadata;
  return { type, name, namespace, where: pathOf(type, namespace, name), displayName: shownName(type, name) };
}
