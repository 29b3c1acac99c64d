/**
 * OwnerReferencesPermissionEnforcement: changing an object's owners requires permission to delete the object. Setting
 * `blockOwnerDeletion` requires permission to update the owner's finalizers.
 */
import { ForbiddenError } from '../../../schemas/errors.js';
import type { AccessAnswer, AccessQuestion } from '../../../schemas/cel/values/authorizer.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import type { AdmissionAuthorizer } from '../../permissions/process-authorizer.js';
import { nameAndNamespaceOf } from '../../matching/write-names.js';
import { nameForDenial } from '../../../runtime/writes/name-for-denial.js';

type Owner = NonNullable<KubeObject['metadata']['ownerReferences']>[number];
type Asked = Omit<AccessQuestion, 'user'>;

const ownersOf = (object: KubeObject | undefined): readonly Owner[] => object?.metadata?.ownerReferences ?? [];

/** Returns the owners for which the write newly sets `blockOwnerDeletion`. */
function newlyBlocked({ object, oldObject }: AdmissionRequest): readonly Owner[] {
  const before = new Set(
    ownersOf(oldObject).flatMap(({ uid, blockOwnerDeletion }) => (blockOwnerDeletion ? [uid] : [])),
  );
  return ownersOf(object).filter(({ uid, blockOwnerDeletion }) => blockOwnerDeletion && !before.has(uid));
}

const finalizerAttributes = (group: string, resource: string, name: string, namespace?: string): Asked => ({
  verb: 'update',
  group,
  version: '*',
  resource,
  subresource: 'finalizers',
  namespace,
  name,
});

const describeDecision = ({ reason, error = '<nil>' }: AccessAnswer): string => `${reason}, ${error}`;

export function ownerReferencesPermissionEnforcement(
  kinds: KindCatalog,
  authorizer: AdmissionAuthorizer,
): AdmissionPlugin {
  async function check(request: AdmissionRequest): Promise<void> {
    const { definition, operation, subresource, originator } = request;
    const { username: name, uid, groups, extra } = originator;
    const isAllowed = async (question: Asked) =>
      authorizer.authorize({ ...question, user: { name, uid, groups, extra } });
    const nameAndNamespace = nameAndNamespaceOf(request);
    if (operation !== 'CREATE') {
      const { group, version, plural: resource } = definition;
      const at = { namespace: nameAndNamespace.namespace, name: nameAndNamespace.name };
      const answer = await isAllowed({ verb: 'delete', group, version, resource, subresource, ...at });
      if (!answer.allowed)
        deny(request, `cannot set an ownerRef on a resource you can't delete: ${describeDecision(answer)}`);
    }
    const blocked = newlyBlocked(request);
    if (blocked.length === 0 || (await isAllowed(finalizerAttributes('*', '*', '*'))).allowed) return;
    for (const owner of blocked) {
      const { group, plural, namespaced } = kindOf(owner, request);
      const answer = await isAllowed(
        finalizerAttributes(group, plural, owner.name, namespaced ? nameAndNamespace.namespace : undefined),
      );
      if (answer.allowed) continue;
      const reason =
        "cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on";
      deny(request, `${reason}: ${describeDecision(answer)}`);
    }
  }

  function kindOf({ apiVersion, kind }: Owner, request: AdmissionRequest): KindDefinition {
    const found = kinds.kinds.find((definition) => definition.kind === kind && apiVersionOf(definition) === apiVersion);
    if (found) return found;
    const reason = `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${apiVersion} Kind ${kind}`;
    return deny(request, `${reason}: no matches for kind "${kind}" in version "${apiVersion}"`);
  }

  return {
    name: 'OwnerReferencesPermissionEnforcement',
    handles: ({ definition, operation, subresource }) =>
      (operation === 'CREATE' || operation === 'UPDATE') && !(definition.type === 'pods' && subresource === 'status'),
    ignoresUpdate: ({ mayChange }) => !mayChange('metadata', 'ownerReferences'),
    canSkip: ({ object }) => ownersOf(object).length === 0,
    check: (request) => (deepEqual(ownersOf(request.object), ownersOf(request.oldObject)) ? undefined : check(request)),
  };
}

function deny({ definition, object }: AdmissionRequest, reason: string): never {
  const { group, plural: resource } = definition;
  throw new ForbiddenError({ group, resource, name: nameForDenial(object) }, reason);
}
