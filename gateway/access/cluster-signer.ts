/**
 * Signs certificate signing requests with the cluster CA, using the requested key and names and the approved usages.
 */
import { createPublicKey, X509Certificate } from 'node:crypto';
import type { Clock } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import type { AlternativeName, RequestedCertificate } from '../../schemas/kinds/access/requested-certificate.js';
import { BACKDATED_MS, CERTIFICATE_LIFETIME_MAX_MS } from '../../schemas/kinds/access/user-registry.js';
import { type CertificateAndKey, signCertificate } from './certificate.js';
import { bitString, oid, sequence, setOf, tagged, utf8String } from '../../schemas/encoding/der.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/**
 * The values that Kubernetes uses. Certificates are backdated to tolerate clock skew. Their expiry moves back by the
 * same amount, unless their lifetime is shorter than this.
 */
const SHORT_MS = 8 * HOUR_MS;
const LIFETIME_MS = { min: 10 * MINUTE_MS, max: CERTIFICATE_LIFETIME_MAX_MS };

/** Bit positions in the key usage extension, counted from the most significant bit. */
const KEY_USES: Readonly<Record<string, number>> = {
  signing: 0,
  'digital signature': 0,
  'content commitment': 1,
  'key encipherment': 2,
  'data encipherment': 3,
  'key agreement': 4,
  'cert sign': 5,
  'crl sign': 6,
  'encipher only': 7,
  'decipher only': 8,
};
const PURPOSE = '1.3.6.1.5.5.7.3';
const PURPOSES: Readonly<Record<string, string>> = {
  any: '2.5.29.37.0',
  'server auth': `${PURPOSE}.1`,
  'client auth': `${PURPOSE}.2`,
  'code signing': `${PURPOSE}.3`,
  'email protection': `${PURPOSE}.4`,
  's/mime': `${PURPOSE}.4`,
  'ipsec end system': `${PURPOSE}.5`,
  'ipsec tunnel': `${PURPOSE}.6`,
  'ipsec user': `${PURPOSE}.7`,
  timestamping: `${PURPOSE}.8`,
  'ocsp signing': `${PURPOSE}.9`,
  'microsoft sgc': '1.3.6.1.4.1.311.10.3.3',
  'netscape sgc': '2.16.840.1.113730.4.1',
};
const NAME_TAGS: Readonly<Record<AlternativeName['kind'], number>> = { email: 1, dns: 2, uri: 6, address: 7 };

function usesOf(usages: readonly string[]): Buffer | undefined {
  const bits = usages.flatMap((usage) => KEY_USES[usage] ?? []);
  if (bits.length === 0) return undefined;
  const last = Math.max(...bits);
  const bytes = Buffer.alloc((last >> 3) + 1);
  for (const bit of bits) bytes[bit >> 3]! |= 0x80 >> (bit & 7);
  return bitString(bytes, 7 - (last & 7));
}

export class ClusterSigner {
  readonly #caExpiresAtMs: number;

  constructor(
    private readonly ca: CertificateAndKey,
    private readonly clock: Pick<Clock, 'now'>,
    private readonly random: Pick<Random, 'bytes'>,
  ) {
    this.#caExpiresAtMs = Date.parse(new X509Certificate(ca.certificatePem).validTo);
  }

  /** Returns a PEM certificate. Its lifetime is clamped to between ten minutes and a year, and to the CA's expiry. */
  sign(request: RequestedCertificate, usages: readonly string[], expirationSeconds?: number): string {
    const nowMs = this.clock.now();
    if (nowMs >= this.#caExpiresAtMs)
      throw new Error("the cluster's CA has expired: restart the control plane to renew it");
    const requestedMs = (expirationSeconds ?? Number.POSITIVE_INFINITY) * 1000;
    const lifetimeMs = Math.min(Math.max(requestedMs, LIFETIME_MS.min), LIFETIME_MS.max);
    const endMs = nowMs + lifetimeMs - (lifetimeMs < SHORT_MS ? 0 : BACKDATED_MS);
    const purposes = [...new Set(usages.flatMap((usage) => PURPOSES[usage] ?? []))].map(oid);
    const names = request.names.map(({ kind, value }) => tagged(NAME_TAGS[kind], false, value));
    return signCertificate(
      {
        subject: sequence(
          ...request.subject.map(({ type, text }) => setOf(sequence(oid(`2.5.4.${type}`), utf8String(text)))),
        ),
        publicKey: createPublicKey({ key: Buffer.from(request.publicKey), format: 'der', type: 'spki' }),
        notBeforeMs: nowMs - BACKDATED_MS,
        notAfterMs: Math.min(endMs, this.#caExpiresAtMs),
        serial: this.random.bytes(16),
        keyUses: usesOf(usages),
        purposes,
        names,
      },
      this.ca,
    );
  }
}
