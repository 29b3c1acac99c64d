/**
 * Allows only users with cluster-admin privileges to turn off access enforcement. The switch is stored on a namespace,
 * so permission to update namespaces would otherwise be enough.
 */
import type { AdmissionPlugin, AdmissionRequest, PendingUpdate } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { ENFORCED, isEnforced } from '../../../schemas/kinds/core/enforcement.js';
import { isSuperuser, type RbacAuthorizer } from './rbac-authorizer.js';
import { EVERYTHING, findEscalation } from './missing-permissions.js';

export class SwitchGuard implements AdmissionPlugin {
  readonly name = 'AccessSwitch';

  constructor(private readonly authorizer: RbacAuthorizer) {}

  /** Includes subresources, because they can change annotations too. */
  handles({ definition, operation }: Parameters<AdmissionPlugin['handles']>[0]): boolean {
    return definition.type === 'namespaces' && operation === 'UPDATE';
  }

  ignoresUpdate({ key }: PendingUpdate): boolean {
    return key !== ENFORCED.namespace;
  }

  check({ key, object, oldObject, originator }: AdmissionRequest): void {
    if (key !== ENFORCED.namespace || !isEnforced(oldObject) || isEnforced(object)) return;
    if (originator.class === 'system' || isSuperuser(originator)) return;
    const { username: name, groups } = originator;
    const user = { name, groups };
    if (findEscalation(user, EVERYTHING, this.authorizer.heldBy(user, undefined)) === undefined) return;
    const reason = `user "${name}" must have cluster-admin privileges to disable the enforcement of access rules`;
    throw new ForbiddenError({ group: '', resource: 'namespaces', name: key }, reason);
  }
}
