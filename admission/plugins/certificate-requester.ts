/** Overwrites the requester's identity in a CertificateSigningRequest with the actual user. Signers rely on it. */
import { certificateSigningRequest } from '../../schemas/kinds/access/certificate-signing-request.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';

export const certificateRequester: AdmissionPlugin = {
  name: 'CertificateRequester',
  handles: ({ definition, operation, subresource }) =>
    definition.type === certificateSigningRequest.type && operation === 'CREATE' && subresource === '',
  change({ object, originator }) {
    if (!object) return undefined;
    const { username, uid, groups, extra } = originator;
    const { request, signerName, expirationSeconds, usages } = object['spec'] ?? {};
    return { ...object, spec: { request, signerName, expirationSeconds, usages, username, uid, groups, extra } };
  },
};
