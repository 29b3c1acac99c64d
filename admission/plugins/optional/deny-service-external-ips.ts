/**
 * DenyServiceExternalIPs: denies adding external IPs, which the Service's owner may not own. Existing ones may stay.
 */
import { ForbiddenError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';

const addressesOf = (service: KubeObject | undefined): readonly string[] => service?.['spec']?.externalIPs ?? [];

export const denyServiceExternalIps: AdmissionPlugin = {
  name: 'DenyServiceExternalIPs',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'services' && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE'),
  ignoresUpdate: ({ mayChange }) => !mayChange('spec'),
  canSkip: ({ object }) => addressesOf(object).length === 0,
  check({ object, oldObject }) {
    const before = addressesOf(oldObject);
    if (addressesOf(object).every((address) => before.includes(address))) return;
    const about = { group: '', resource: 'services', name: object?.metadata.name ?? '' };
    throw new ForbiddenError(about, 'Use of external IPs is denied by admission control');
  },
};
