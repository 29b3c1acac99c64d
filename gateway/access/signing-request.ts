/** Creates PKCS #10 certificate signing requests for P-256 keys. */
import { createPublicKey, type KeyObject, sign } from 'node:crypto';
import { type CertificateRequest, ECDSA_SHA256, nameOf, pem } from './certificate.js';
import { bitString, integer, sequence, tagged } from '../../schemas/encoding/der.js';

/** Returns the request as PEM, signed with `privateKey`. */
export function makeSigningRequest(
  subject: Pick<CertificateRequest, 'commonName' | 'organizations'>,
  privateKey: KeyObject,
): string {
  const publicKey = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  const info = sequence(integer(Buffer.from([0])), nameOf(subject), publicKey, tagged(0, true));
  return pem('CERTIFICATE REQUEST', sequence(info, ECDSA_SHA256, bitString(sign('sha256', info, privateKey))));
}
