/** Allows admin access to devices, which other pods may be using, only from namespaces that are labeled for it. */
import { InvalidError } from '../../schemas/errors.js';
import { adminAccessPath, DEVICE_GROUP } from '../../schemas/kinds/devices/device-rules.js';
import { forbidden } from '../../schemas/meta/field-errors.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

const LABEL = 'resource.kubernetes.io/admin-access';
const REASON = `admin access to devices requires the \`${LABEL}: true\` label on the containing namespace`;

export const deviceAdminAccess = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'DeviceAdminAccess',
  handles({ definition: { group, kind }, operation, subresource }) {
    if (group !== DEVICE_GROUP) return false;
    if (operation === 'CREATE') return kind === 'ResourceClaim' || kind === 'ResourceClaimTemplate';
    return kind === 'ResourceClaim' && subresource === 'status' && operation === 'UPDATE';
  },
  async check({ definition, object, oldObject, subresource }) {
    const path = object && adminAccessPath(object, subresource);
    if (!path || (oldObject && adminAccessPath(oldObject, subresource))) return;
    const namespace = await known.find('namespaces', object.metadata.namespace ?? '');
    if (namespace?.labels?.[LABEL] === 'true') return;
    throw new InvalidError({ ...definition, name: object.metadata.name }, [forbidden(path, REASON)]);
  },
});
