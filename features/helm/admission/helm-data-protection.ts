/** Keeps an upgrade or a rollback by the Helm controller from deleting data that the new revision does not list. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { NotFoundError } from '../../../schemas/errors.js';
import { mayDeleteMemberClaims, mayHaveMemberClaims } from '../../../schemas/federation/claim-retention.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { type Placement, PLACEMENT_TYPE } from '../../../schemas/federation/placement.js';
import { HELM_KEEPS_DATA, keptWarning } from '../../../schemas/helm/kept-objects.js';
import { keyOf, type KubeObject } from '../../../schemas/meta/object.js';

const TYPES = [
  'persistentvolumeclaims',
  'persistentvolumes',
  'namespaces',
  'customresourcedefinitions.apiextensions.k8s.io',
];

/** Not every type, or a team could keep a RoleBinding from being revoked by naming it as the owner of a claim. */
const mayOwnData = (kinds: KindCatalog, type: string): boolean =>
  type === 'statefulsets.apps' || kinds.customType(type) !== undefined;

export const helmDataProtection = (caches: ResourceCaches, kinds: KindCatalog): AdmissionPlugin => ({
  name: 'HelmDataProtection',
  isFor: ({ extra }) => extra?.[HELM_KEEPS_DATA] !== undefined,
  handles: ({ definition, operation }) =>
    operation === 'DELETE' && (TYPES.includes(definition.type) || mayOwnData(kinds, definition.type)),
  async check({ definition: { type, group, plural, kind }, key, oldObject, warnings }) {
    if (!oldObject) return;
    const { name, annotations } = oldObject.metadata;
    // A hook is not part of the release. Helm recreates it for each run, and waits until it is gone.
    if (annotations?.['helm.sh/hook']) return;
    const hasData =
      TYPES.includes(type) ||
      (await ownsClaim(caches, kinds, oldObject)) ||
      (await ownsMemberClaim(new ObjectLookup(caches), kinds, oldObject));
    if (!hasData) return;
    warnings.push(keptWarning(kind, key));
    // Any other error would fail the upgrade after it has been applied.
    throw new NotFoundError({ group, resource: plural, name });
  },
});

/** The claims of a federated object exist only in its members. */
async function ownsMemberClaim(lookup: ObjectLookup, kinds: KindCatalog, object: KubeObject): Promise<boolean> {
  const { namespace = '' } = object.metadata;
  if (!mayHaveMemberClaims(object) || !isFederated(await lookup.find('namespaces', namespace))) return false;
  const placements = kinds.byType(PLACEMENT_TYPE) ? await lookup.allFresh<Placement>(PLACEMENT_TYPE, namespace) : [];
  return mayDeleteMemberClaims(object, placements);
}

/** Follows each claim's owners upwards, as from a StatefulSet to the operator's object that created it. */
async function ownsClaim(caches: ResourceCaches, kinds: KindCatalog, { metadata }: KubeObject): Promise<boolean> {
  const claims = await caches.of('persistentvolumeclaims');
  await claims.fresh();
  const dependents = new Map(claims.list(metadata.namespace).map(({ ties }) => [ties.uid, ties]));
  for (const { namespace, ownerReferences = [] } of dependents.values())
    for (const { apiVersion, kind, name, uid } of ownerReferences) {
      if (uid === metadata.uid) return true;
      const definition = kinds.byGroupAndKind(apiVersion.split('/').at(-2) ?? '', kind);
      if (!definition || !mayOwnData(kinds, definition.type)) continue;
      const owner = (await caches.of(definition.type)).get(keyOf(definition.namespaced ? namespace : undefined, name));
      if (owner?.uid === uid) dependents.set(uid, owner.ties);
    }
  return false;
}
