/** resource.k8s.io/v1 ResourceClaim: the devices that pods request, and those allocated to them. */
import type { IResourceClaimSpec, IResourceClaimStatus } from '../../api/resource-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkDeviceClaim, defaultDeviceClaim, requestNamesOf } from './device-claim.js';
import { DEVICE_GROUP } from './device-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { checkClaimStatus, deviceIdOf } from './resource-claim-status.js';

export type ResourceClaim = KubeObject & { spec?: IResourceClaimSpec; status?: IResourceClaimStatus };

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

function validate({ metadata, spec }: ResourceClaim): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkDeviceClaim(errors, SPEC.child('devices'), spec?.devices);
  return errors;
}

/** Drops the status of deallocated devices, so that drivers don't have to remove it. */
function withoutDeallocated(next: ResourceClaim, previous: ResourceClaim): IResourceClaimStatus {
  const { devices, ...status } = next.status ?? {};
  const allocated = (claim: ResourceClaim) => (claim.status?.allocation?.devices?.results ?? []).map(deviceIdOf);
  const kept = allocated(next);
  const returned = allocated(previous).filter((id) => !kept.includes(id));
  const left = devices?.filter((device) => !returned.includes(deviceIdOf(device))) ?? [];
  return left.length > 0 ? { ...status, devices: left } : status;
}

function stateCell({ metadata, status = {} }: ResourceClaim): string {
  const { allocation, reservedFor } = status;
  const words = metadata.deletionTimestamp ? ['deleted'] : allocation ? [] : ['pending'];
  if (allocation) words.push('allocated');
  if (allocation && reservedFor?.length) words.push('reserved');
  return words.join(',');
}

export const resourceClaim = defineKind<ResourceClaim>({
  group: DEVICE_GROUP,
  version: 'v1',
  kind: 'ResourceClaim',
  plural: 'resourceclaims',
  subresources: [{ name: 'status', kind: 'ResourceClaim', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.resource.v1.ResourceClaim',
  applyDefaults(claim: ResourceClaim) {
    claim.spec ??= {};
    defaultDeviceClaim(claim.spec.devices);
    for (const { tolerations = [] } of claim.status?.allocation?.devices?.results ?? [])
      for (const toleration of tolerations) toleration.operator ||= 'Equal';
  },
  prepareForCreate(claim: ResourceClaim) {
    claim.status = {};
  },
  prepareForUpdate(next: ResourceClaim, previous: ResourceClaim) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next: ResourceClaim, previous: ResourceClaim) {
    next.spec = previous.spec;
    next.metadata = previous.metadata;
    next.status = withoutDeallocated(next, previous);
  },
  validate,
  validateUpdate(next: ResourceClaim, previous: ResourceClaim) {
    return deepEqual(next.spec, previous.spec) ? [] : [invalid(SPEC, next.spec, IMMUTABLE)];
  },
  validateStatusUpdate: (next: ResourceClaim, previous: ResourceClaim) =>
    checkClaimStatus(next, previous, requestNamesOf(next.spec?.devices)),
  columns: [NAME_COLUMN, column('State', 'Whether the claim is pending, allocated, reserved or deleted.'), AGE_COLUMN],
  cells: (claim: ResourceClaim, nowMs) => [claim.metadata.name, stateCell(claim), ageCell(claim, nowMs)],
});
