/**
 * The CertificateApproval, CertificateSigning and ClusterTrustBundleAttest admission plugins. Approving or signing a
 * request, and writing a signer's trust bundle, require a permission for the signer in addition to the one for the
 * resource.
 */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { ForbiddenError } from '../../../schemas/errors.js';
import { quoted } from '../../../schemas/go/quote.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { Authorizer } from '../authorizer.js';
import { changesOnlyTies } from './escalation-check.js';

type Write = Parameters<AdmissionPlugin['handles']>[0];
type SignerVerb = 'approve' | 'sign' | 'attest';

const GROUP = 'certificates.k8s.io';
/** The required verb for each write. */
const VERBS: Readonly<Record<string, SignerVerb>> = {
  'UPDATE certificatesigningrequests/approval': 'approve',
  'UPDATE certificatesigningrequests/status': 'sign',
  'UPDATE podcertificaterequests/status': 'sign',
  'CREATE clustertrustbundles/': 'attest',
  'UPDATE clustertrustbundles/': 'attest',
};

const verbOf = ({ definition, operation, subresource }: Write): SignerVerb | undefined =>
  definition.group === GROUP ? VERBS[`${operation} ${definition.plural}/${subresource}`] : undefined;

function needsNoCheck(verb: SignerVerb, signer: string, { object, oldObject }: AdmissionRequest): boolean {
  if (verb === 'sign') return deepEqual(object?.['status'] ?? {}, oldObject?.['status'] ?? {});
  if (verb === 'approve') return false;
  return signer === '' || (object !== undefined && oldObject !== undefined && changesOnlyTies(object, oldObject));
}

export class SignerCheck implements AdmissionPlugin {
  readonly name = 'CertificateSigners';

  constructor(private readonly authorizer: Pick<Authorizer, 'authorize'>) {}

  handles(write: Write): boolean {
    return verbOf(write) !== undefined;
  }

  async check(request: AdmissionRequest): Promise<void> {
    const verb = verbOf(request)!;
    // The stored signer is the one that will act, whatever signer an update specifies.
    const signer: string = (request.oldObject ?? request.object)?.['spec']?.signerName ?? '';
    if (
      needsNoCheck(verb, signer, request) ||
      (await this.#isAllowed(request, verb, signer)) ||
      (await this.#isAllowed(request, verb, `${signer.split('/', 1)[0]}/*`))
    )
      return;
    const action = verb === 'attest' ? 'attest for' : `${verb} requests with`;
    const about = { group: GROUP, resource: request.definition.plural, name: splitKey(request.key).name };
    throw new ForbiddenError(about, `user not permitted to ${action} signerName ${quoted(signer)}`);
  }

  async #isAllowed({ originator }: AdmissionRequest, verb: string, name: string): Promise<boolean> {
    const { username, uid, groups, extra } = originator;
    const user = { name: username, uid, groups, extra };
    const target = { group: GROUP, version: '*', resource: 'signers', subresource: undefined, namespace: undefined };
    return (await this.authorizer.authorize({ user, verb, name, ...target })).allowed;
  }
}
