/**
 * CertificateSubjectRestriction: denies requests for administrator certificates, whose permissions RBAC cannot revoke.
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { certificateSigningRequest } from '../../schemas/kinds/access/certificate-signing-request.js';
import { requestedCertificate } from '../../schemas/kinds/access/requested-certificate.js';
import { CLIENT_SIGNER, findClientCsrError } from '../../schemas/kinds/access/signer-checks.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { nameForDenial } from '../../runtime/writes/name-for-denial.js';

const { type, group, plural } = certificateSigningRequest;

export const certificateSubjectRestriction: AdmissionPlugin = {
  name: 'CertificateSubjectRestriction',
  handles: ({ definition, operation, subresource }) =>
    definition.type === type && operation === 'CREATE' && subresource === '',
  check({ object }) {
    const { signerName, request } = object?.['spec'] ?? {};
    if (signerName !== CLIENT_SIGNER) return;
    const problem = findSubjectProblem(request);
    if (problem !== undefined)
      throw new ForbiddenError({ group, resource: plural, name: nameForDenial(object) }, problem);
  },
};

function findSubjectProblem(request: string): string | undefined {
  try {
    return findClientCsrError(requestedCertificate(request));
  } catch (error) {
    return `failed to parse CSR: ${(error as Error).message}`;
  }
}
