/** The `client` of an operator's context. */
import { controllerOf, type KubeObject } from '../../schemas/meta/object.js';
import type { Reference } from '../definitions/context.js';
import type { Kind, Manifest } from '../definitions/kind.js';
import type { Client, Operator } from '../definitions/operator.js';
import { isSameKind } from '../manifests/names.js';
import { inNamespace, withChildLabel } from './desired-children.js';
import { hasCode, type ObjectApi } from './object-api.js';
import { resolveKey } from './read-caches.js';

export function operatorClient(operator: Operator, api: ObjectApi, { metadata }: KubeObject): Client {
  // RBAC refuses these too, but not under `troupe extension run`, and without naming the fix.
  const declared = (wanted: Kind | Manifest): Kind => {
    const kind = operator.writes?.find((written) => isSameKind(written, wanted));
    if (!kind) throw new Error(`the client cannot access ${wanted.kind}: add it to writes`);
    return kind;
  };
  const located = (kind: Kind, reference: Reference) =>
    [declared(kind), resolveKey(kind, reference, metadata.namespace)] as const;
  const completed = (given: Manifest) => {
    const kind = declared(given);
    const manifest = inNamespace(kind, given, metadata.namespace);
    const isChild = controllerOf(manifest)?.uid === metadata.uid;
    return [kind, isChild ? withChildLabel(manifest, operator.name) : manifest] as const;
  };
  return {
    get: async (kind, reference) => api.get(...located(kind, reference)),
    create: async (object) => api.create(...completed(object)),
    apply: async (object) => api.apply(...completed(object)),
    patch: async (kind, reference, patch) => api.patch(...located(kind, reference), patch),
    async delete(kind, reference) {
      const uid = (reference as { uid?: string } | undefined)?.uid;
      await api.delete(...located(kind, reference), uid ? { uid } : undefined).catch((error: unknown) => {
        if (!uid || !hasCode(error, 409)) throw error;
      });
    },
  } as Client;
}
