/** Warns of a binding for anonymous clients that has no effect. Unlike Kubernetes, Troupe does not admit them by default. */
import type { AnonymousRules } from '../../schemas/access/read-authentication.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { ANONYMOUS } from './user.js';

const ISSUER_ROLE = 'system:service-account-issuer-discovery';
const ISSUER_PATHS = ['/.well-known/openid-configuration', '/openid/v1/jwks'];
const WHERE = 'in --authentication-config (docs/security/access.md#anonymous-access)';

const isAnonymous = ({ kind, name }: { readonly kind: string; readonly name: string }): boolean =>
  kind === 'Group' ? ANONYMOUS.groups.includes(name) : kind === 'User' && name === ANONYMOUS.name;

const hasWrongKind = ({ kind, name }: { readonly kind: string; readonly name: string }): boolean =>
  isAnonymous({ kind: kind === 'User' ? 'Group' : 'User', name });

/** `binding` is a RoleBinding or ClusterRoleBinding. */
export function anonymousBindingWarnings(binding: KubeObject, rules: AnonymousRules | undefined): string[] {
  const { subjects, roleRef, metadata } = binding;
  if (subjects?.some(hasWrongKind) && !subjects.some(isAnonymous))
    return [
      'this binding has no effect on anonymous clients: system:anonymous is a User, and system:unauthenticated a Group',
    ];
  if (!subjects?.some(isAnonymous) || (rules?.isEnabled !== false && roleRef.name === 'system:public-info-viewer'))
    return [];
  if (!rules?.isEnabled) return [`this binding has no effect on anonymous clients: set anonymous.enabled ${WHERE}`];
  if (roleRef.name !== ISSUER_ROLE)
    return rules.paths
      ? [`anonymous clients can use this binding only on the paths of anonymous.conditions ${WHERE}`]
      : [];
  if (metadata.namespace) return ["a RoleBinding grants no access to the issuer's documents: use a ClusterRoleBinding"];
  const closed = ISSUER_PATHS.filter((path) => rules.paths?.includes(path) === false);
  return closed.map((path) => `anonymous clients cannot read ${path}: add it to anonymous.conditions ${WHERE}`);
}
