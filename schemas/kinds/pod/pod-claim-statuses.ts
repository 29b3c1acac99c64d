/** Validates the parts of a pod's status that name its ResourceClaims. Nodes prepare the devices of these claims. */
import type { IPodExtendedResourceClaimStatus, IPodSpec, IPodStatus } from '../../api/core-v1.js';
import { duplicate, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import type { Input } from '../input.js';
import type { Errors } from './pod-field-rules.js';
import { STATUS } from './pod-path.js';

const EXTENDED = STATUS.child('extendedResourceClaimStatus');

function checkGenerated(
  errors: Errors,
  statuses: Input<IPodStatus>['resourceClaimStatuses'],
  spec: Input<IPodSpec>,
): void {
  const declared = new Set(spec.resourceClaims?.map(({ name }) => name));
  const seen = new Set<string>();
  statuses?.forEach(({ name = '', resourceClaimName: claim }, i) => {
    const path = STATUS.child('resourceClaimStatuses').index(i);
    if (!declared.has(name))
      errors.push(invalid(path.child('name'), name, 'must match the name of an entry in `spec.resourceClaims`'));
    if (seen.has(name)) errors.push(duplicate(path.child('name'), name));
    seen.add(name);
    if (claim !== undefined) pushInvalid(errors, path.child('resourceClaimName'), claim, dns1123Subdomain(claim));
  });
}

function checkExtended(errors: Errors, status: Input<IPodExtendedResourceClaimStatus>, spec: Input<IPodSpec>): void {
  const { requestMappings = [], resourceClaimName: claim } = status;
  const containers = new Map(
    [...(spec.initContainers ?? []), ...(spec.containers ?? [])].map((one) => [one.name, one]),
  );
  const mappings = EXTENDED.child('requestMappings');
  if (requestMappings.length === 0) errors.push(required(mappings, 'at least one request mapping is required'));
  requestMappings.forEach(({ containerName = '', resourceName = '', requestName = '' }, i) => {
    const container = containers.get(containerName);
    if (!container) {
      const reason = 'must match the name of an entry in spec.initContainers.name or spec.containers.name';
      errors.push(invalid(mappings.index(i).child('containerName'), containerName, reason));
    } else if (!Object.hasOwn(container.resources?.requests ?? {}, resourceName)) {
      const reason =
        'must match the extended resource name of an entry in spec.initContainers.resources.requests or spec.containers.resources.requests';
      errors.push(invalid(mappings.index(i).child('resourceName'), resourceName, reason));
    }
    pushInvalid(errors, EXTENDED.child('requestName'), requestName, dns1123Label(requestName));
  });
  if (claim) pushInvalid(errors, EXTENDED.child('resourceClaimName'), claim, dns1123Subdomain(claim));
  else errors.push(required(EXTENDED.child('resourceClaimName')));
}

export function checkClaimStatuses(errors: Errors, status: Input<IPodStatus>, spec: Input<IPodSpec>): void {
  if (status.resourceClaimStatuses) checkGenerated(errors, status.resourceClaimStatuses, spec);
  if (status.extendedResourceClaimStatus) checkExtended(errors, status.extendedResourceClaimStatus, spec);
}
