/**
 * Prevents privilege escalation: a user can grant only permissions that they hold, unless they may `escalate` or `bind`
 * the role.
 */
import type { IPolicyRule } from '../../../schemas/api/rbac-v1.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { RBAC_GROUP } from '../../../schemas/kinds/access/role.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { User } from '../user.js';
import { isSuperuser, type RbacAuthorizer } from './rbac-authorizer.js';
import { EVERYTHING, findEscalation } from './missing-permissions.js';

const aggregates = (role: KubeObject | undefined): boolean =>
  (role?.['aggregationRule']?.clusterRoleSelectors?.length ?? 0) > 0;

/**
 * Whether only owner references or finalizers changed. The garbage collector makes such updates without holding the
 * role's permissions.
 */
export function changesOnlyTies(object: KubeObject, oldObject: KubeObject): boolean {
  const { ownerReferences, finalizers, managedFields, resourceVersion } = oldObject.metadata;
  const metadata = { ...object.metadata, ownerReferences, finalizers, managedFields, resourceVersion };
  return deepEqual({ ...object, metadata }, oldObject);
}

export class EscalationCheck implements AdmissionPlugin {
  readonly name = 'RoleEscalation';

  constructor(private readonly authorizer: RbacAuthorizer) {}

  handles({ definition, operation, subresource }: Parameters<AdmissionPlugin['handles']>[0]): boolean {
    return definition.group === RBAC_GROUP && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE');
  }

  check(request: AdmissionRequest): void {
    const { object, oldObject, originator } = request;
    if (!object || isSuperuser(originator)) return;
    if (oldObject && changesOnlyTies(object, oldObject)) return;
    const { username: name, uid, groups, extra } = originator;
    const user = { name, uid, groups, extra };
    if (object['roleRef']) this.#checkBinding(request, object, user);
    else this.#checkRole(request, object, user);
  }

  #checkRole(request: AdmissionRequest, role: KubeObject, user: User): void {
    const { plural } = request.definition;
    const { namespace, name } = role.metadata;
    const isNew = request.operation === 'CREATE'; // A create request is authorized without a name.
    if (this.#isAllowed(user, 'escalate', plural, namespace, isNew ? undefined : name)) return;
    this.#denyEscalation(request, role, user, role['rules'] ?? []);
    if (!aggregates(role) && !aggregates(request.oldObject)) return;
    const reason = 'must have cluster-admin privileges to use the aggregationRule';
    this.#denyEscalation(request, role, user, EVERYTHING, reason);
  }

  #checkBinding(request: AdmissionRequest, binding: KubeObject, user: User): void {
    const { roleRef, metadata } = binding;
    if (this.#isAllowed(user, 'bind', `${roleRef.kind.toLowerCase()}s`, metadata.namespace, roleRef.name)) return;
    this.#denyEscalation(request, binding, user, this.authorizer.roles.rulesOf(roleRef, metadata.namespace));
  }

  #isAllowed(
    user: User,
    verb: string,
    resource: string,
    namespace: string | undefined,
    name: string | undefined,
  ): boolean {
    const target = { namespace, name, subresource: undefined };
    return this.authorizer.authorize({ user, verb, group: RBAC_GROUP, version: '*', resource, ...target }).allowed;
  }

  #denyEscalation(
    { definition: { group, plural } }: AdmissionRequest,
    { metadata: { namespace, name } }: KubeObject,
    user: User,
    rules: readonly IPolicyRule[],
    reason?: string,
  ): void {
    const more = findEscalation(user, rules, this.authorizer.heldBy(user, namespace));
    if (more !== undefined) throw new ForbiddenError({ group, resource: plural, name }, reason ?? more);
  }
}
