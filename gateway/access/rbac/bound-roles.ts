/**
 * Resolves the roles that are bound to a user, from views of roles and bindings. Bindings are indexed by subject, so
 * those of other users add no cost.
 */
import type { IPolicyRule, IRoleRef, ISubject } from '../../../schemas/api/rbac-v1.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import { NotFoundError } from '../../../schemas/errors.js';
import { RBAC_GROUP } from '../../../schemas/kinds/access/role.js';
import { type KubeObject, keyOf } from '../../../schemas/meta/object.js';
import type { User } from '../user.js';

interface Binding {
  readonly kind: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly roleRef: IRoleRef;
  readonly subjects: readonly ISubject[];
}

/** The rules that one binding grants. */
export interface Grant {
  readonly rules: readonly IPolicyRule[];
  /** `ClusterRoleBinding "x" of ClusterRole "y" to Group "z"` */
  readonly source: string;
}

export interface Grants {
  readonly grants: readonly Grant[];
  /** Errors from bindings whose role does not exist. */
  readonly errors: readonly string[];
}

const rulesSpec = (plural: string): ViewSpec<readonly IPolicyRule[]> => ({
  type: `${plural}.${RBAC_GROUP}`,
  project: (role) => role['rules'] ?? [],
  // Not an empty list, since anyone may bind a role that grants nothing.
  fallback: () => undefined,
});

function bindingOf(object: KubeObject): Binding {
  const { namespace, name } = object.metadata;
  return { kind: object.kind, namespace, name, roleRef: object['roleRef'], subjects: object['subjects'] ?? [] };
}

const SUBJECT = 'subject';

const bindingsSpec = (plural: string): ViewSpec<Binding> => ({
  type: `${plural}.${RBAC_GROUP}`,
  project: bindingOf,
  fallback: () => undefined,
  indexes: {
    [SUBJECT]: ({ subjects, namespace }) =>
      subjects.flatMap((subject) => indexKeys(namespace, wordOf(subject, namespace) ?? [])),
  },
});

const ROLES = rulesSpec('roles');
const CLUSTER_ROLES = rulesSpec('clusterroles');
const BINDINGS = bindingsSpec('rolebindings');
const CLUSTER_BINDINGS = bindingsSpec('clusterrolebindings');

const userWord = (name: string) => `user ${name}`;
const groupWord = (name: string) => `group ${name}`;
const indexKeys = (namespace: string | undefined, subjectKeys: string | readonly string[]): string[] =>
  [subjectKeys].flat().map((word) => `${namespace ?? ''}/${word}`);

/** Returns a subject's index key. A service account's namespace defaults to that of the binding. */
function wordOf({ kind, name, namespace }: ISubject, bindingNamespace: string | undefined): string | undefined {
  if (kind === 'User') return userWord(name);
  if (kind === 'Group') return groupWord(name);
  const home = namespace || bindingNamespace;
  return kind === 'ServiceAccount' && home ? userWord(`system:serviceaccount:${home}:${name}`) : undefined;
}

/** Describes a binding as Kubernetes does, with names before namespaces. */
function sourceOf(binding: Binding, subject: ISubject): string {
  const { kind, namespace, name, roleRef } = binding;
  const text = JSON.stringify(namespace === undefined ? name : `${name}/${namespace}`);
  const isAccount = subject.kind === 'ServiceAccount';
  const subjectText = isAccount ? `${subject.name}/${subject.namespace || (namespace ?? '')}` : subject.name;
  return `${kind} ${text} of ${roleRef.kind} ${JSON.stringify(roleRef.name)} to ${subject.kind} ${JSON.stringify(subjectText)}`;
}

export class BoundRoles {
  /** Incremented on every change to a role or a binding. */
  version = 0;

  private constructor(
    private readonly roles: View<readonly IPolicyRule[]>,
    private readonly clusterRoles: View<readonly IPolicyRule[]>,
    private readonly bindings: View<Binding>,
    private readonly clusterBindings: View<Binding>,
  ) {
    for (const view of [roles, clusterRoles, bindings, clusterBindings]) view.onChange(() => this.version++);
    // Builds the indexes now instead of during a request: this takes 100 ms with 10,000 bindings.
    for (const view of [bindings, clusterBindings]) view.by(SUBJECT, '').next();
  }

  /** Throws ServiceUnavailableError. */
  static async of(views: Views): Promise<BoundRoles> {
    return new BoundRoles(
      ...(await Promise.all([
        views.of(ROLES),
        views.of(CLUSTER_ROLES),
        views.of(BINDINGS),
        views.of(CLUSTER_BINDINGS),
      ])),
    );
  }

  /** `namespace` is that of the binding. Throws NotFoundError. */
  rulesOf({ kind, name }: IRoleRef, namespace: string | undefined): readonly IPolicyRule[] {
    const rules = kind === 'Role' ? this.roles.get(keyOf(namespace, name)) : this.clusterRoles.get(name);
    if (rules) return rules;
    throw new NotFoundError({ group: RBAC_GROUP, resource: kind.toLowerCase(), name });
  }

  /**
   * Returns the user's grants from the RoleBindings of a namespace or, without a namespace, from ClusterRoleBindings.
   */
  grantsOf(user: User, namespace: string | undefined): Grants {
    const subjectKeys = new Set([userWord(user.name), ...user.groups.map(groupWord)]);
    const view = namespace === undefined ? this.clusterBindings : this.bindings;
    const found = new Set<Binding>();
    for (const key of indexKeys(namespace, [...subjectKeys]))
      for (const binding of view.by(SUBJECT, key)) found.add(binding);
    const grants: Grant[] = [];
    const errors: string[] = [];
    for (const binding of found) {
      const subject = binding.subjects.find((candidate) => subjectKeys.has(wordOf(candidate, namespace) ?? ''));
      // Names in requests are arbitrary, so index keys can collide.
      if (!subject || binding.namespace !== namespace) continue;
      try {
        grants.push({ rules: this.rulesOf(binding.roleRef, namespace), source: sourceOf(binding, subject) });
      } catch (error) {
        if (!(error instanceof NotFoundError)) throw error;
        errors.push(error.message);
      }
    }
    return { grants, errors };
  }
}
