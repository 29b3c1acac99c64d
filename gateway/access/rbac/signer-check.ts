/**
 * The CertificateApproval and CertificateSigning admission plugins. Approving or signing a CertificateSigningRequest
 * requires a permission for its signer, in addition to the one for the subresource.
 */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { certificateSigningRequest } from '../../../schemas/kinds/access/certificate-signing-request.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Authorizer } from '../authorizer.js';
import { quoted } from '../../../schemas/go/quote.js';

const { type, group, plural } = certificateSigningRequest;
/** The required verb for each subresource. */
const VERBS: Readonly<Record<string, string>> = { approval: 'approve', status: 'sign' };

/** A status update that changes neither the certificate nor the conditions needs no permission to sign. */
const needsNoCheck = ({ object, oldObject }: AdmissionRequest): boolean =>
  object?.['status']?.certificate === oldObject?.['status']?.certificate &&
  deepEqual(object?.['status']?.conditions ?? [], oldObject?.['status']?.conditions ?? []);

export class SignerCheck implements AdmissionPlugin {
  readonly name = 'CertificateSigners';

  constructor(private readonly authorizer: Pick<Authorizer, 'authorize'>) {}

  handles({ definition, operation, subresource }: Parameters<AdmissionPlugin['handles']>[0]): boolean {
    return definition.type === type && operation === 'UPDATE' && VERBS[subresource] !== undefined;
  }

  async check(request: AdmissionRequest): Promise<void> {
    const { subresource, key: name } = request;
    const verb = VERBS[subresource]!;
    if (verb === 'sign' && needsNoCheck(request)) return;
    // The stored signer is the one that will act, whatever signer the update specifies.
    const signer: string = request.oldObject?.['spec']?.signerName ?? '';
    if (
      (await this.#isAllowed(request, verb, signer)) ||
      (await this.#isAllowed(request, verb, `${signer.split('/', 1)[0]}/*`))
    )
      return;
    const reason = `user not permitted to ${verb} requests with signerName ${quoted(signer)}`;
    throw new ForbiddenError({ group, resource: plural, name }, reason);
  }

  async #isAllowed({ originator }: AdmissionRequest, verb: string, name: string): Promise<boolean> {
    const { username, uid, groups, extra } = originator;
    const user = { name: username, uid, groups, extra };
    const target = { subresource: undefined, namespace: undefined, name };
    return (await this.authorizer.authorize({ user, verb, group, version: '*', resource: 'signers', ...target }))
      .allowed;
  }
}
