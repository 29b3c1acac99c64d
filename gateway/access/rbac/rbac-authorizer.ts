/**
 * Kubernetes' RBAC authorizer. A user's permissions are compiled on their first request, and again after any role or
 * binding changes.
 */
import type { Views } from '../../../runtime/views/view.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from '../authorizer.js';
import type { User } from '../user.js';
import { BoundRoles } from './bound-roles.js';
import { CompiledPermissions, joinErrors } from './compiled-permissions.js';

interface UserPermissions {
  readonly version: number;
  readonly everywhere: CompiledPermissions;
  readonly byNamespace: Map<string, CompiledPermissions>;
}

/** Bounds the cache, whose keys the client controls. */
const cachedNamespacesMax = 256;

const MASTER: AccessDecision = Object.freeze({ allowed: true, reason: '' });
const REFUSED: AccessDecision = Object.freeze({ allowed: false, reason: '' });

export const isSuperuser = ({ groups }: Pick<User, 'groups'>): boolean => groups.includes('system:masters');

export class RbacAuthorizer implements Authorizer {
  readonly #users = new WeakMap<User, UserPermissions>();
  #roles: BoundRoles | undefined;

  /**
   * Call before the first request. Until then, only `system:masters` can be authorized. Idempotent. Throws
   * ServiceUnavailableError.
   */
  async follow(views: Views): Promise<void> {
    this.#roles ??= await BoundRoles.of(views);
  }

  get roles(): BoundRoles {
    if (this.#roles) return this.#roles;
    throw new ServiceUnavailableError('roles are not loaded yet');
  }

  authorize(attributes: AccessAttributes): AccessDecision {
    const { user, namespace } = attributes;
    if (isSuperuser(user)) return MASTER;
    const { everywhere, byNamespace } = this.#permissionsOf(user);
    const decision = everywhere.findAllowingRule(attributes);
    if (decision) return decision;
    if (!namespace) return denied(everywhere.errors);
    const inNamespace = this.#permissionsIn(namespace, user, byNamespace);
    return inNamespace.findAllowingRule(attributes) ?? denied([...everywhere.errors, ...inNamespace.errors]);
  }

  rulesFor(user: User, namespace: string): AccessRules {
    const { rules, errors } = this.heldBy(user, namespace);
    return {
      resourceRules: rules.flatMap(({ verbs, apiGroups = [], resources, resourceNames }) =>
        resources?.length ? { verbs, apiGroups, resources, ...(resourceNames?.length ? { resourceNames } : {}) } : [],
      ),
      nonResourceRules: rules.flatMap(({ verbs, nonResourceURLs }) =>
        nonResourceURLs?.length ? { verbs, nonResourceURLs } : [],
      ),
      incomplete: false,
      ...(errors.length > 0 ? { evaluationError: joinErrors(errors) } : {}),
    };
  }

  /** Returns the user's cluster-wide rules, plus those in `namespace` if it is given. */
  heldBy(user: User, namespace: string | undefined): Pick<CompiledPermissions, 'rules' | 'errors'> {
    const { everywhere, byNamespace } = this.#permissionsOf(user);
    if (!namespace) return everywhere;
    const inNamespace = this.#permissionsIn(namespace, user, byNamespace);
    return {
      rules: [...everywhere.rules, ...inNamespace.rules],
      errors: [...everywhere.errors, ...inNamespace.errors],
    };
  }

  #permissionsOf(user: User): UserPermissions {
    const { version } = this.roles;
    const known = this.#users.get(user);
    if (known?.version === version) return known;
    const everywhere = new CompiledPermissions(this.roles.grantsOf(user, undefined));
    const permissions = { version, everywhere, byNamespace: new Map<string, CompiledPermissions>() };
    this.#users.set(user, permissions);
    return permissions;
  }

  #permissionsIn(namespace: string, user: User, known: Map<string, CompiledPermissions>): CompiledPermissions {
    let permissions = known.get(namespace);
    if (permissions) return permissions;
    if (known.size >= cachedNamespacesMax) known.clear();
    permissions = new CompiledPermissions(this.roles.grantsOf(user, namespace));
    known.set(namespace, permissions);
    return permissions;
  }
}

const denied = (errors: readonly string[]): AccessDecision =>
  errors.length === 0 ? REFUSED : { allowed: false, reason: `RBAC: ${joinErrors(errors)}` };
