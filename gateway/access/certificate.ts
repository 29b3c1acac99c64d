/** Creates X.509 certificates (EC P-256, SHA-256). node:crypto generates keys and signs; this file encodes the DER. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto';
import {
  bitString,
  boolean,
  element,
  integer,
  octetString,
  oid,
  sequence,
  setOf,
  tagged,
  time,
  utf8String,
} from '../../schemas/encoding/der.js';

export interface CertificateAndKey {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface CertificateRequest {
  readonly commonName: string;
  readonly organizations?: readonly string[];
  readonly dnsNames?: readonly string[];
  readonly addresses?: readonly string[];
  /** A `peer` certificate is valid for both server and client authentication. */
  readonly use: 'ca' | 'server' | 'client' | 'peer';
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** 16 random bytes. */
  readonly serial: Uint8Array;
  /**
   * An existing key to reuse. If a renewed CA keeps its key, its old and new certificates verify the same signatures.
   */
  readonly keyPem?: string | undefined;
}

export const ECDSA_SHA256 = sequence(oid('1.2.840.10045.4.3.2'));
const [SERVER_AUTH, CLIENT_AUTH] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'] as const;
const EXTENDED_USES = { ca: [], server: [SERVER_AUTH], client: [CLIENT_AUTH], peer: [SERVER_AUTH, CLIENT_AUTH] };

export function nameOf({
  commonName,
  organizations = [],
}: Pick<CertificateRequest, 'commonName' | 'organizations'>): Buffer {
  const part = (type: string, value: string) => setOf(sequence(oid(type), utf8String(value)));
  return sequence(...organizations.map((text) => part('2.5.4.10', text)), part('2.5.4.3', commonName));
}

/** Encodes an IP address as 4 or 16 bytes. */
function addressBytes(address: string): Buffer {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number));
  const [head = '', tail] = address.split('%', 1)[0]!.split('::');
  const groups = (text: string) => (text === '' ? [] : text.split(':').flatMap(groupBytes));
  const leading = groups(head);
  const back = tail === undefined ? [] : groups(tail);
  return Buffer.from([...leading, ...Array.from({ length: 16 - leading.length - back.length }, () => 0), ...back]);
}

/** Encodes one group of an IPv6 address. The last group may be an IPv4 address. */
function groupBytes(group: string): number[] {
  if (group.includes('.')) return group.split('.').map(Number);
  const value = Number.parseInt(group, 16);
  return [value >> 8, value & 0xff];
}

function extension(id: string, isCritical: boolean, value: Buffer): Buffer {
  return sequence(oid(id), ...(isCritical ? [boolean(true)] : []), octetString(value));
}

function keyIdOf(publicKey: KeyObject): Buffer {
  return createHash('sha1')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest();
}

/** The content of a certificate, except for its issuer. The buffers are encoded DER elements. */
export interface CertificateContent {
  readonly subject: Buffer;
  readonly publicKey: KeyObject;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** 16 random bytes. */
  readonly serial: Uint8Array;
  readonly isCa?: boolean;
  readonly keyUses?: Buffer | undefined;
  /** Object identifiers of extended key usage. */
  readonly purposes: readonly Buffer[];
  /** Subject alternative names. */
  readonly names: readonly Buffer[];
}

interface Issuer {
  readonly subject: Buffer;
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

function extensionsOf({ isCa, keyUses, purposes, names, publicKey }: CertificateContent, issuer: Issuer): Buffer[] {
  return [
    ...(keyUses ? [extension('2.5.29.15', true, keyUses)] : []),
    extension('2.5.29.19', true, isCa ? sequence(boolean(true)) : sequence()),
    extension('2.5.29.14', false, octetString(keyIdOf(publicKey))),
    extension('2.5.29.35', false, sequence(tagged(0, false, keyIdOf(issuer.publicKey)))),
    ...(purposes.length > 0 ? [extension('2.5.29.37', false, sequence(...purposes))] : []),
    ...(names.length > 0 ? [extension('2.5.29.17', false, sequence(...names))] : []),
  ];
}

export const pem = (label: string, der: Uint8Array) =>
  `-----BEGIN ${label}-----\n${Buffer.from(der)
    .toString('base64')
    .replace(/.{64}(?=.)/g, '$&\n')}\n-----END ${label}-----\n`;

function signedBy(issuer: Issuer, facts: CertificateContent): string {
  const body = sequence(
    tagged(0, true, integer(Buffer.from([2]))),
    integer(positive(facts.serial)),
    ECDSA_SHA256,
    issuer.subject,
    sequence(time(facts.notBeforeMs), time(facts.notAfterMs)),
    facts.subject,
    facts.publicKey.export({ type: 'spki', format: 'der' }),
    element(0xa3, sequence(...extensionsOf(facts, issuer))),
  );
  return pem('CERTIFICATE', sequence(body, ECDSA_SHA256, bitString(sign('sha256', body, issuer.privateKey))));
}

function issuerOf({ certificatePem, keyPem }: CertificateAndKey): Issuer {
  const certificate = new X509Certificate(certificatePem);
  const subject = nameOf(subjectOf(certificate));
  return { subject, publicKey: certificate.publicKey, privateKey: createPrivateKey(keyPem) };
}

/** Issues a PEM certificate for a public key whose private key is held elsewhere. */
export const signCertificate = (facts: CertificateContent, issuer: CertificateAndKey): string =>
  signedBy(issuerOf(issuer), facts);

/** Creates a certificate for `request.keyPem` or for a new key. It is self-signed if there is no issuer. */
export function makeCertificate(request: CertificateRequest, issuer?: CertificateAndKey): CertificateAndKey {
  const privateKey = request.keyPem
    ? createPrivateKey(request.keyPem)
    : generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const publicKey = createPublicKey(privateKey);
  const { use, notBeforeMs, notAfterMs, serial } = request;
  const subject = nameOf(request);
  const isCa = use === 'ca';
  const facts = {
    subject,
    publicKey,
    notBeforeMs,
    notAfterMs,
    serial,
    isCa,
    keyUses: isCa ? bitString(Buffer.from([0x06]), 1) : bitString(Buffer.from([0x80]), 7),
    purposes: EXTENDED_USES[use].map(oid),
    names: [
      ...(request.dnsNames ?? []).map((name) => tagged(2, false, Buffer.from(name))),
      ...(request.addresses ?? []).map((address) => tagged(7, false, addressBytes(address))),
    ],
  };
  return {
    certificatePem: signedBy(issuer ? issuerOf(issuer) : { subject, publicKey, privateKey }, facts),
    // SEC 1 instead of PKCS #8, which some clients assume to be an RSA key.
    keyPem: privateKey.export({ type: 'sec1', format: 'pem' }) as string,
  };
}

/** A serial number must be positive and non-zero. */
function positive(serial: Uint8Array): Uint8Array {
  const bytes = Uint8Array.from(serial);
  bytes[0] = ((bytes[0] ?? 0) & 0x7f) | 0x40;
  return bytes;
}

/** Common name and organizations of a certificate. */
export function subjectOf(certificate: X509Certificate): { commonName: string; organizations: string[] } {
  const lines = (certificate.subject ?? '').split('\n');
  const values = (key: string) =>
    lines.filter((line) => line.startsWith(`${key}=`)).map((line) => line.slice(key.length + 1));
  return { commonName: values('CN')[0] ?? '', organizations: values('O') };
}
