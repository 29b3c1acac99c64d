/** Checks authentication, authorization and Pod Security through the API. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { bad, type Finding, ok, summarizeNames } from './finding.js';
import {
  adminFindings,
  type Binding,
  defaultAccountFindings,
  type Namespace,
  podSecurityFindings,
  type Role,
} from './permissions.js';

const rbac = '/apis/rbac.authorization.k8s.io/v1';
/** A user with no role bindings. */
const unprivilegedUser = { user: 'troupe-doctor:stranger', groups: ['system:authenticated'] };

/** `start` formats the command that restarts the cluster with the given flags. */
export async function accessFindings(
  client: ClusterClient,
  anonymousStatus: number,
  start: (...args: string[]) => string,
): Promise<Finding[]> {
  const listed = async <T>(where: string) => (await client.get<{ items: readonly T[] }>(where)).items;
  const [roles, clusterBindings, bindings, namespaces] = await Promise.all([
    listed<Role>(`${rbac}/clusterroles`),
    listed<Binding>(`${rbac}/clusterrolebindings`),
    listed<Binding>(`${rbac}/rolebindings`),
    listed<Namespace>('/api/v1/namespaces'),
  ]);
  return [
    anonymousFinding(anonymousStatus, [...clusterBindings, ...bindings]),
    (await canUnprivilegedUserReadSecrets(client))
      ? bad(
          'authorization',
          'every authenticated user and every pod has full access',
          start('--authorization-mode', 'RBAC'),
        )
      : ok('authorization', 'users and pods have only the access that their roles grant'),
    ...adminFindings(roles, clusterBindings),
    ...defaultAccountFindings([...clusterBindings, ...bindings]),
    ...podSecurityFindings(namespaces),
  ];
}

async function canUnprivilegedUserReadSecrets(client: ClusterClient): Promise<boolean> {
  const resourceAttributes = { verb: 'get', resource: 'secrets', namespace: 'kube-system' };
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { ...unprivilegedUser, resourceAttributes },
  };
  const where = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
  const { status } = await client.json<{ status: { allowed: boolean } }>('POST', where, { body });
  return status.allowed;
}

const anonymousSubjects = ['system:anonymous', 'system:unauthenticated'];
/** Kubernetes' default binding, which exposes only the version and health endpoints. */
const harmless = 'system:public-info-viewer';

function anonymousFinding(status: number, bindings: readonly Binding[]): Finding {
  const about = 'anonymous access';
  const given = bindings
    .filter(
      ({ metadata: { name }, subjects = [] }) =>
        name !== harmless && subjects.some((subject) => anonymousSubjects.includes(subject.name)),
    )
    .map(({ metadata }) => metadata.name);
  if (status < 300)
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
