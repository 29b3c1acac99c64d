/** Builds PKCS#10 requests as clients send them: base64-encoded PEM. */
import { generateKeyPairSync, sign } from 'node:crypto';
import {
  bitString,
  integer,
  octetString,
  oid,
  sequence,
  setOf,
  tagged,
  utf8String,
} from '../../schemas/encoding/der.js';

const ECDSA_SHA256 = oid('1.2.840.10045.4.3.2');
const ED25519 = oid('1.3.101.112');

const pem = (type: string, der: Buffer) =>
  `-----BEGIN ${type}-----\n${der.toString('base64').replace(/.{64}/g, '$&\n')}\n-----END ${type}-----\n`;

const asBase64 = (text: string) => Buffer.from(text).toString('base64');

interface RequestOptions {
  readonly curve?: 'P-256';
  readonly isForged?: boolean;
  readonly groups?: readonly string[];
  /** An additional common name, placed before the user's. */
  readonly alias?: string;
  /** The tags are those of X.509 general names: 1 email, 2 DNS, 6 URI, 7 IP address. */
  readonly names?: readonly (readonly [tag: number, value: string | Buffer])[];
}

const part = (type: string, text: string) => setOf(sequence(oid(type), utf8String(text)));

/** Builds the extension request attribute, with subject alternative names as its only extension. */
function wantedNames(names: RequestOptions['names'] = []): Buffer {
  if (names.length === 0) return tagged(0, true);
  const list = sequence(...names.map(([tag, value]) => tagged(tag, false, Buffer.from(value))));
  const extensions = sequence(sequence(oid('2.5.29.17'), octetString(list)));
  return tagged(0, true, sequence(oid('1.2.840.113549.1.9.14'), setOf(extensions)));
}

/** The request is signed with its own new key, or with another key if `isForged` is set. */
export function aCertificateRequest(user: string, options: RequestOptions = {}): string {
  const makeKeys = () =>
    options.curve ? generateKeyPairSync('ec', { namedCurve: options.curve }) : generateKeyPairSync('ed25519');
  const keys = makeKeys();
  const groups = (options.groups ?? []).map((group) => part('2.5.4.10', group));
  const aliases = options.alias === undefined ? [] : [part('2.5.4.3', options.alias)];
  const subject = sequence(...groups, ...aliases, part('2.5.4.3', user));
  const publicKey = keys.publicKey.export({ type: 'spki', format: 'der' });
  const info = sequence(integer(Buffer.from([0])), subject, publicKey, wantedNames(options.names));
  const signer = options.isForged ? makeKeys().privateKey : keys.privateKey;
  const signature = sign(options.curve ? 'sha256' : null, info, signer);
  const algorithm = sequence(options.curve ? ECDSA_SHA256 : ED25519);
  return asBase64(pem('CERTIFICATE REQUEST', sequence(info, algorithm, bitString(signature))));
}
