/**
 * CertificateSubjectRestriction: denies requests for administrator certificates, whose permissions RBAC cannot revoke.
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { certificateSigningRequest } from '../../schemas/kinds/access/certificate-signing-request.js';
import { requestedCertificate } from '../../schemas/kinds/access/requested-certificate.js';
import { CLIENT_SIGNER, findClientCsrError } from '../../schemas/kinds/access/signer-checks.js';
import type { AdmissionPlugIn } from '../../runtime/writes/plug-in.js';
import { refusedName } from '../../runtime/writes/refused-name.js';

const { type, group, plural } = certificateSigningRequest;

export const certificateSubjectRestriction: AdmissionPlugIn = {
  name: 'CertificateSubjectRestriction',
  looksAt: ({ definition, operation, subresource }) =>
    definition.type === type && operation === 'CREATE' && subresource === '',
  check({ object }) {
    const { signerName, request } = object?.['spec'] ?? {};
    if (signerName !== CLIENT_SIGNER) return;
    const why = whyNot(request);
    if (why !== undefined) throw new ForbiddenError({ group, resource: plural, name: refusedName(object) }, why);
  },
};

function whyNot(request: string): string | undefined {
  try {
    return findClientCsrError(requestedCertificate(request));
  } catch (error) {
    return `failed to parse CSR: ${(error as Error).message}`;
  }
}
