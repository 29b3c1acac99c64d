/** Checks authentication, authorization and Pod Security through the API. */
import type { ClusterClient } from '../../../client/cluster-client.js';
import { judgeAccess, UNPRIVILEGED_USER } from '../../../schemas/findings/access.js';
import type { Finding } from '../../../schemas/findings/finding.js';
import type { Binding, Namespace, Role } from '../../../schemas/findings/permissions.js';

const rbac = '/apis/rbac.authorization.k8s.io/v1';

/** `start` formats the command that restarts the cluster with the given flags. */
export async function accessFindings(
  client: ClusterClient,
  anonymousStatus: number,
  start: (...args: string[]) => string,
): Promise<Finding[]> {
  const [roles, clusterBindings, bindings, namespaces] = await Promise.all([
    client.list<Role>(`${rbac}/clusterroles`),
    client.list<Binding>(`${rbac}/clusterrolebindings`),
    client.list<Binding>(`${rbac}/rolebindings`),
    client.list<Namespace>('/api/v1/namespaces'),
  ]);
  const facts = { roles, clusterBindings, bindings, namespaces, anonymousReadsSecrets: anonymousStatus < 300 };
  return judgeAccess({ ...facts, everyUserReadsSecrets: await canUnprivilegedUserReadSecrets(client) }, start);
}

async function canUnprivilegedUserReadSecrets(client: ClusterClient): Promise<boolean> {
  const resourceAttributes = { verb: 'get', resource: 'secrets', namespace: 'kube-system' };
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { user: UNPRIVILEGED_USER.name, groups: UNPRIVILEGED_USER.groups, resourceAttributes },
  };
  const where = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
  const { status } = await client.json<{ status: { allowed: boolean } }>('POST', where, { body });
  return status.allowed;
}
