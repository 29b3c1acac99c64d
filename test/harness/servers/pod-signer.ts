/** Signs PodCertificateRequests, as a signer's controller would. */
import { randomBytes } from 'node:crypto';
import { makeCertificate, nameOf, signCertificate } from '../../../gateway/access/certificate.js';
import { parseRequest } from '../../../schemas/kinds/access/certificate-request.js';
import { formatTime } from '../../../schemas/meta/time.js';

export const HOUR_MS = 3_600_000;

export const makeCa = (commonName: string) =>
  makeCertificate({ commonName, use: 'ca', notBeforeMs: 0, notAfterMs: Date.UTC(2100, 0), serial: randomBytes(16) });

const ca = makeCa('pod signer');

export const decision = (type: string, nowMs: number, message = '') => ({
  conditions: [{ type, status: 'True', reason: 'Test', message, lastTransitionTime: formatTime(nowMs) }],
});

/** Returns the status of an issued request. The certificate is due for renewal after half of its lifetime. */
export function issuedStatus(stub: string, nowMs: number, lifetimeMs = 2 * HOUR_MS) {
  const notBeforeMs = nowMs - (nowMs % 1000);
  const notAfterMs = notBeforeMs + lifetimeMs;
  const publicKey = parseRequest(Buffer.from(stub, 'base64')).key;
  const content = { subject: nameOf({ commonName: 'pod' }), publicKey, purposes: [], names: [] };
  return {
    ...decision('Issued', nowMs),
    certificateChain: signCertificate({ ...content, notBeforeMs, notAfterMs, serial: randomBytes(16) }, ca),
    notBefore: formatTime(notBeforeMs),
    beginRefreshAt: formatTime(notBeforeMs + lifetimeMs / 2),
    notAfter: formatTime(notAfterMs),
  };
}
