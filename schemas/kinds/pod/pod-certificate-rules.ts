/** The rules that a pod's `podCertificate` projection shares with the PodCertificateRequests that are made from it. */
import type { IPodCertificateProjection } from '../../api/core-v1.js';
import { invalid, notSupported, required, tooLong } from '../../meta/field-errors.js';
import { qualifiedName } from '../../meta/names.js';
import type { Input } from '../input.js';
import { checkLocalPath, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';
import { checkSignerName } from './signer-name.js';

export const LIFETIME_SECONDS_MIN = 3_600;
const DAY_SECONDS = 86_400;
const ANNOTATIONS_BYTES_MAX = 256 * 1024;
const KEY_TYPES: readonly string[] = ['RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'];
export const CERTIFICATE_PATHS = ['credentialBundlePath', 'keyPath', 'certificateChainPath'] as const;

/** The signers below kubernetes.io issue for a day at most, and others for 91 days. */
export const lifetimeSecondsMax = (signerName: string): number =>
  /^([^/]*\.)?kubernetes\.io(\/|$)/.test(signerName) ? DAY_SECONDS : 91 * DAY_SECONDS;

export function checkUserAnnotations(errors: Errors, path: Path, annotations: Record<string, string> = {}): void {
  for (const key of Object.keys(annotations).map((name) => name.toLowerCase())) {
    const messages = qualifiedName(key);
    if (!key) errors.push(required(path));
    else if (messages.length > 0) errors.push(...messages.map((message) => invalid(path, key, message)));
    else if (!key.includes('/'))
      errors.push(invalid(path, key, 'must be a domain-prefixed key (such as "acme.io/foo")'));
  }
  if (Buffer.byteLength(Object.entries(annotations).flat().join('')) > ANNOTATIONS_BYTES_MAX)
    errors.push(tooLong(path, '', ANNOTATIONS_BYTES_MAX));
}

export function checkPodCertificate(errors: Errors, path: Path, source: Input<IPodCertificateProjection>): void {
  const { signerName = '', keyType = '', maxExpirationSeconds: seconds } = source;
  checkSignerName(errors, path.child('signerName'), signerName);
  checkUserAnnotations(errors, path.child('userAnnotations'), source.userAnnotations);
  if (!KEY_TYPES.includes(keyType)) errors.push(notSupported(path.child('keyType'), keyType, KEY_TYPES));
  const refuseLifetime = (limit: string) =>
    errors.push(
      invalid(path.child('maxExpirationSeconds'), seconds, `if provided, maxExpirationSeconds must be ${limit}`),
    );
  const secondsMax = lifetimeSecondsMax(signerName);
  if (seconds !== undefined && seconds < LIFETIME_SECONDS_MIN) refuseLifetime(`>= ${LIFETIME_SECONDS_MIN}`);
  if (seconds !== undefined && seconds > secondsMax) refuseLifetime(`<= ${secondsMax}`);
  const files = CERTIFICATE_PATHS.filter((field) => source[field]);
  for (const field of files) checkLocalPath(errors, path, field, source[field]!);
  if (files.length === 0)
    errors.push(required(path, 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath'));
}
