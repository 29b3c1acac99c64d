/** Checks authentication, authorization and Pod Security. Pure. */
import { bad, type Finding, ok, summarizeNames } from './finding.js';
import {
  adminFindings,
  type Binding,
  defaultAccountFindings,
  type Namespace,
  podSecurityFindings,
  type Role,
} from './permissions.js';

/** A user with no role bindings. */
export const UNPRIVILEGED_USER = { name: 'troupe-doctor:stranger', groups: ['system:authenticated'] };

export interface AccessFacts {
  /** ClusterRoles. */
  readonly roles: readonly Role[];
  readonly clusterBindings: readonly Binding[];
  readonly bindings: readonly Binding[];
  readonly namespaces: readonly Namespace[];
  readonly anonymousReadsSecrets: boolean;
  /** Whether UNPRIVILEGED_USER may read the Secrets in kube-system. */
  readonly everyUserReadsSecrets: boolean;
}

/** `start` formats the command that restarts the cluster with the given flags. */
export function judgeAccess(facts: AccessFacts, start: (...args: string[]) => string): Finding[] {
  const all = [...facts.clusterBindings, ...facts.bindings];
  return [
    anonymousFinding(facts.anonymousReadsSecrets, all),
    facts.everyUserReadsSecrets
      ? bad(
          'authorization',
          'every authenticated user and every pod has full access',
          start('--authorization-mode', 'RBAC'),
        )
      : ok('authorization', 'users and pods have only the access that their roles grant'),
    ...adminFindings(facts.roles, facts.clusterBindings),
    ...defaultAccountFindings(all),
    ...podSecurityFindings(facts.namespaces),
  ];
}

const anonymousSubjects = ['system:anonymous', 'system:unauthenticated'];
/** Kubernetes' default binding, which exposes only the version and health endpoints. */
const harmless = 'system:public-info-viewer';

function anonymousFinding(readsSecrets: boolean, bindings: readonly Binding[]): Finding {
  const about = 'anonymous access';
  const given = bindings
    .filter(
      ({ metadata: { name }, subjects = [] }) =>
        name !== harmless && subjects.some((subject) => anonymousSubjects.includes(subject.name)),
    )
    .map(({ metadata }) => metadata.name);
  if (readsSecrets)
    return bad(
      about,
      'anyone who can reach the API can read Secrets anonymously',
      'kubectl get clusterrolebindings -o wide | grep system:',
    );
  if (given.length > 0)
    return bad(
      about,
      `anonymous users are granted permissions by ${summarizeNames(given)}`,
      'delete these bindings, or remove the anonymous subjects from them',
    );
  return ok(about, 'requests without a certificate or token are rejected');
}
