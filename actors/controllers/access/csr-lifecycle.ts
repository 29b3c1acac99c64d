/** The state of a CertificateSigningRequest and how long it is retained. Pure. */
import { X509Certificate } from 'node:crypto';
import type { ICertificateSigningRequest } from '../../../schemas/api/certificates-v1.js';
import type { ViewSpec } from '../../../runtime/views/view.js';
import { certificateSigningRequest } from '../../../schemas/kinds/access/certificate-signing-request.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';

export type SigningRequest = Omit<ICertificateSigningRequest, 'metadata'> & KubeObject;

export const signingRequestsView: ViewSpec<SigningRequest> = {
  type: certificateSigningRequest.type,
  project: (object) => object as SigningRequest,
};

const HOUR_MS = 3_600_000;
/** Retention after a condition's last update, which gives the requester time to read the result. */
const RETENTION_MS = { finished: HOUR_MS, unfinished: 24 * HOUR_MS };

export const conditionsOf = ({ status }: SigningRequest) => status?.conditions ?? [];

const has = (request: SigningRequest, type: string): boolean =>
  conditionsOf(request).some((condition) => condition.type === type);

export const isPending = (request: SigningRequest): boolean => !has(request, 'Approved') && !has(request, 'Denied');

export const needsSigning = (request: SigningRequest): boolean =>
  has(request, 'Approved') && !has(request, 'Denied') && !has(request, 'Failed') && !request.status?.certificate;

function certificateExpiryMs(certificate: string): number {
  try {
    return Date.parse(new X509Certificate(Buffer.from(certificate, 'base64')).validTo);
  } catch {
    // Another signer wrote an unparsable certificate. The request expires by its approval time instead.
    return Number.POSITIVE_INFINITY;
  }
}

/** Returns the time at which to delete the request, or Infinity if it has only third-party conditions. */
export function deletionTimeMs(request: SigningRequest): number {
  const conditions = conditionsOf(request);
  if (conditions.length === 0) return parseTime(request.metadata.creationTimestamp) + RETENTION_MS.unfinished;
  const certificate = request.status?.certificate;
  const expiries = conditions.flatMap(({ type, lastUpdateTime }) => {
    if (!lastUpdateTime || !['Approved', 'Denied', 'Failed'].includes(type)) return [];
    const isFinished = type !== 'Approved' || certificate;
    return [parseTime(lastUpdateTime) + (isFinished ? RETENTION_MS.finished : RETENTION_MS.unfinished)];
  });
  if (certificate && has(request, 'Approved')) expiries.push(certificateExpiryMs(certificate));
  return Math.min(...expiries);
}
