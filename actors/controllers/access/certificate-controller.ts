/**
 * Signs approved CertificateSigningRequests for Kubernetes' four built-in signers, auto-approves kubelet client
 * certificates and deletes expired requests:
 * https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/.
 */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import type { View } from '../../../runtime/views/view.js';
import {
  type RequestedCertificate,
  requestedCertificate,
} from '../../../schemas/kinds/access/requested-certificate.js';
import {
  checkOfSigner,
  KUBELET_CLIENT_SIGNER,
  findKubeletClientCsrError,
} from '../../../schemas/kinds/access/signer-checks.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import { unlessGone } from '../write-errors.js';
import {
  conditionsOf,
  deletionTimeMs,
  isPending,
  needsSigning,
  type SigningRequest,
  signingRequestsView,
} from './csr-lifecycle.js';

export interface Requester {
  readonly name: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
}

/** The cluster's CA for client and kubelet certificates. */
export interface CertificateAuthority {
  /**
   * Returns the certificate as PEM. `expirationSeconds` is optional and is capped at the CA's limit. Throws if the CA
   * itself has expired.
   */
  sign(
    request: RequestedCertificate,
    usages: readonly string[],
    expirationSeconds: number | undefined,
  ): Promise<string>;
  /**
   * Whether the requester may get a kubelet certificate without manual approval. `selfnodeclient` covers only the
   * requester's own name, `nodeclient` any name.
   */
  mayBeKubelet(requester: Requester, right: 'selfnodeclient' | 'nodeclient'): Promise<boolean>;
}

/** Interval at which an unapproved kubelet request is rechecked, because the permission may be granted later. */
const RECHECK_MS = 60_000;

const APPROVALS = [
  ['selfnodeclient', 'Auto approving self kubelet client certificate after SubjectAccessReview.'],
  ['nodeclient', 'Auto approving kubelet client certificate after SubjectAccessReview.'],
] as const;

export class CertificateController implements Controller {
  readonly name = 'certificate-controller';
  readonly concurrency = 5;
  #context!: ControllerContext;
  #requests!: View<SigningRequest>;

  constructor(private readonly ca: CertificateAuthority) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#requests = await context.views.of(signingRequestsView);
    context.watch(this.#requests, (_, key) => [key]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const request = this.#requests.get(key);
    if (!request) return done;
    const leftMs = deletionTimeMs(request) - this.#context.clock.now();
    if (leftMs <= 0) {
      const preconditions = { uid: request.metadata.uid };
      await unlessGone(client.delete(signingRequestsView.type, key, { preconditions }));
      return done;
    }
    if (needsSigning(request)) await this.#sign(request, client);
    const isUndecided = isPending(request) && (await this.#isLeftUndecided(request, client));
    if (isUndecided) return again(Math.min(leftMs, RECHECK_MS));
    return leftMs === Number.POSITIVE_INFINITY ? done : again(leftMs);
  }

  async #sign(request: SigningRequest, client: ResourceClient): Promise<void> {
    const { signerName, usages = [], expirationSeconds } = request.spec;
    const check = checkOfSigner(signerName);
    if (!check) return;
    const requested = requestedCertificate(request.spec.request);
    const message = check(requested, usages);
    if (message === undefined) {
      const pem = await this.ca.sign(requested, usages, expirationSeconds);
      await this.#write(request, 'status', { certificate: Buffer.from(pem).toString('base64') }, client);
    } else {
      const failed = { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message };
      await this.#write(request, 'status', { conditions: [...conditionsOf(request), failed] }, client);
    }
  }

  /** Auto-approves a valid kubelet client request. Returns true if it stays pending for lack of permission. */
  async #isLeftUndecided(request: SigningRequest, client: ResourceClient): Promise<boolean> {
    const { signerName, usages = [], username = '', uid, groups = [], extra } = request.spec;
    if (signerName !== KUBELET_CLIENT_SIGNER) return false;
    const requested = requestedCertificate(request.spec.request);
    if (findKubeletClientCsrError(requested, usages) !== undefined) return false;
    for (const [right, message] of APPROVALS) {
      if (right === 'selfnodeclient' && username !== requested.commonName) continue;
      if (!(await this.ca.mayBeKubelet({ name: username, uid, groups, extra }, right))) continue;
      const approved = { type: 'Approved', status: 'True', reason: 'AutoApproved', message };
      await this.#write(request, 'approval', { conditions: [...conditionsOf(request), approved] }, client);
      return false;
    }
    return true;
  }

  async #write(
    { metadata: { name, uid, resourceVersion } }: SigningRequest,
    target: 'status' | 'approval',
    status: object,
    client: ResourceClient,
  ): Promise<void> {
    const preconditions = { uid, resourceVersion };
    await unlessGone(
      client.patch(signingRequestsView.type, name, { patchType: 'merge', patch: { status }, target, preconditions }),
    );
  }
}
