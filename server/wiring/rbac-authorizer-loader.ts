/** RBAC authorization for a process that serves no API. */
import type { AdmissionAuthorizer } from '../../admission/permissions/process-authorizer.js';
import type { Views } from '../../runtime/views/view.js';

/** Throws ServiceUnavailableError. */
export async function createRbacAuthorizer(views: Views): Promise<AdmissionAuthorizer> {
  const { RbacAuthorizer } = await import('../../gateway/access/rbac/rbac-authorizer.js');
  const roles = new RbacAuthorizer();
  await roles.follow(views);
  return roles;
}
