/** Validates PEM-encoded certificates and PKCS#10 certificate requests. */
import { constants, createPublicKey, type KeyObject, verify, X509Certificate } from 'node:crypto';

interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly der: Buffer;
}

const BEGIN = '-----BEGIN ';
const DASHES = '-----';

/** Returns the PEM blocks, stopping at the first unterminated one. */
export function pemBlocks(text: string): PemBlock[] {
  const blocks: PemBlock[] = [];
  for (let at = text.indexOf(BEGIN); at >= 0;) {
    const typeEnd = text.indexOf(DASHES, at + BEGIN.length);
    const type = text.slice(at + BEGIN.length, typeEnd);
    const end = typeEnd < 0 ? -1 : text.indexOf(`${DASHES}END ${type}${DASHES}`, typeEnd);
    if (end < 0) break;
    const body = text.slice(typeEnd + DASHES.length, end);
    blocks.push({ type, hasHeaders: body.includes(':'), der: Buffer.from(body, 'base64') });
    at = text.indexOf(BEGIN, end);
  }
  return blocks;
}

/** A DER element. `whole` includes its tag and length. */
interface Element {
  readonly whole: Buffer;
  readonly content: Buffer;
}

const malformed = () => new Error('asn1: structure error: truncated or malformed data');

/** Splits `bytes` into consecutive DER elements, without descending into them. Throws if they are malformed. */
export function parseDerElements(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    let start = at + 2;
    let length = bytes[at + 1] ?? Number.POSITIVE_INFINITY;
    if (length > 0x7f) {
      const digits = length - 0x80;
      if (digits < 1 || digits > 4 || start + digits > bytes.length) throw malformed();
      length = bytes.readUIntBE(start, digits);
      start += digits;
    }
    const end = start + length;
    if (end > bytes.length) throw malformed();
    elements.push({ whole: bytes.subarray(at, end), content: bytes.subarray(start, end) });
    at = end;
  }
  return elements;
}

/** Maps the OIDs of signature algorithms, in hex, to their digests. */
const DIGESTS: Readonly<Record<string, string | null>> = {
  '2a864886f70d010105': 'sha1',
  '2a864886f70d01010b': 'sha256',
  '2a864886f70d01010c': 'sha384',
  '2a864886f70d01010d': 'sha512',
  '2a8648ce3d0401': 'sha1',
  '2a8648ce3d040302': 'sha256',
  '2a8648ce3d040303': 'sha384',
  '2a8648ce3d040304': 'sha512',
  '2b6570': null, // Ed25519 has a built-in digest.
};
const RSA_PSS = '2a864886f70d01010a';
const PSS_DIGEST = /60864801650304020([123])/;

function signedWith(algorithm: Element): { digest: string | null; isPss: boolean } {
  const id = parseDerElements(algorithm.content)[0]?.content.toString('hex') ?? '';
  const isPss = id === RSA_PSS;
  const found = isPss ? PSS_DIGEST.exec(algorithm.content.toString('hex'))?.[1] : undefined;
  const digest = isPss ? ['sha256', 'sha384', 'sha512'][Number(found) - 1] : DIGESTS[id];
  if (digest === undefined) throw new Error('x509: cannot verify signature: algorithm unimplemented');
  return { digest, isPss };
}

/** Returns the key that the request asks to certify, and a check that it is signed with it. Throws if it is malformed. */
export function parseRequest(der: Buffer): { key: KeyObject; isSigned(this: void): boolean } {
  const [request, ...more] = parseDerElements(der);
  const [info, algorithm, signature] = request ? parseDerElements(request.content) : [];
  if (!info || !algorithm || !signature || more.length > 0) throw malformed();
  const [, , publicKey] = parseDerElements(info.content);
  if (!publicKey) throw malformed();
  const { digest, isPss } = signedWith(algorithm);
  const key = createPublicKey({ key: publicKey.whole, format: 'der', type: 'spki' });
  const padding = isPss
    ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }
    : {};
  // The first byte of a bit string counts its unused bits.
  return { key, isSigned: () => verify(digest, info.whole, { key, ...padding }, signature.content.subarray(1)) };
}

/** `request` is base64-encoded PEM, as in `spec.request`. Returns the error message, or undefined if it is valid. */
export function findCsrError(request: string): string | undefined {
  const [block] = pemBlocks(Buffer.from(request, 'base64').toString('latin1'));
  if (block?.type !== 'CERTIFICATE REQUEST') return 'PEM block type must be CERTIFICATE REQUEST';
  try {
    return parseRequest(block.der).isSigned() ? undefined : 'x509: signature verification failure';
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * `chain` is base64-encoded PEM, as in `status.certificate`. Returns the error message, or undefined if it is valid.
 */
export function findCertificateChainError(chain: string): string | undefined {
  const blocks = pemBlocks(Buffer.from(chain, 'base64').toString('latin1'));
  if (blocks.length === 0) return 'must contain at least one CERTIFICATE PEM block';
  for (const { type, hasHeaders, der } of blocks) {
    if (type !== 'CERTIFICATE') return `only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(type)}`;
    if (hasHeaders) return 'no PEM block headers are permitted';
    try {
      new X509Certificate(der);
    } catch {
      return 'x509: malformed certificate';
    }
  }
  return undefined;
}

const BASIC_CONSTRAINTS = '551d13';
const EXTENSIONS_TAG = 0xa3;

/** Whether a valid certificate's basic constraints mark it as a CA. Node's `ca` also requires certain key usages. */
export function hasCaBit(der: Buffer): boolean {
  const inside = (element: Element | undefined) => (element ? parseDerElements(element.content) : []);
  const [signed] = inside(parseDerElements(der)[0]);
  const [extensions] = inside(inside(signed).find(({ whole }) => whole[0] === EXTENSIONS_TAG));
  const constraints = inside(extensions)
    .map(inside)
    .find(([id]) => id?.content.toString('hex') === BASIC_CONSTRAINTS);
  const [isCa] = inside(inside(constraints?.at(-1))[0]);
  return isCa?.whole.toString('hex') === '0101ff';
}
