/**
 * Creates the default RBAC roles and bindings, APIServices and priority levels. They are over a hundred objects, so
 * startup does not wait for them.
 */
import type { Authorization } from '../auth/authorization.js';
import { ensureDnsService } from './ensure-dns-service.js';
import type { Draft } from '../../runtime/writes/resource-client.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Turn } from '../../runtime/process/turn.js';
import { defaultRoles } from '../../schemas/kinds/access/default-roles.js';
import { flowControlObjects } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import { localApiServices } from '../../schemas/kinds/extensions/local-api-services.js';
import { groupVersions } from '../../schemas/kind-registry.js';

/**
 * Starts after the current turn, in which the cluster reports ready. Never rejects: whatever fails is created at the
 * next start. Without `dnsServiceRange`, the cluster gets no Service for DNS.
 */
export async function ensureDefaults(
  { turn, logger }: { readonly turn: Turn; readonly logger: Logger },
  ensure: (objects: readonly Draft[]) => Promise<void>,
  authorization: Pick<Authorization, 'setRolesCreated'> | undefined,
  dnsServiceRange: string | undefined,
): Promise<void> {
  await new Promise<void>((resolve) => turn.afterThisTurn(resolve));
  await Promise.all([
    dnsServiceRange !== undefined && ensureDnsService(logger, ensure, dnsServiceRange),
    ensure([...defaultRoles(), ...flowControlObjects, ...localApiServices(groupVersions())]).then(
      () => authorization?.setRolesCreated(true),
      (error: Error) => {
        logger.warn({ error: error.message }, 'failed to create the default roles');
        authorization?.setRolesCreated(false);
      },
    ),
  ]);
}
