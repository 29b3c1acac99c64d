/**
 * Extracts the subject, names and public key from a PKCS#10 request. Its signature was verified when it was stored.
 * Pure.
 */
import { parseDerElements, pemBlocks } from './certificate-request.js';

export interface SubjectPart {
  /** The last number of the attribute's OID: 3 for 2.5.4.3. */
  readonly type: number;
  readonly text: string;
}

export interface AlternativeName {
  readonly kind: 'email' | 'dns' | 'uri' | 'address';
  readonly value: Uint8Array;
}

export interface RequestedCertificate {
  /**
   * The subject attributes that Kubernetes supports, in the request's order. Others are left out of the certificate.
   */
  readonly subject: readonly SubjectPart[];
  /** '' if there is none. */
  readonly commonName: string;
  readonly organizations: readonly string[];
  readonly names: readonly AlternativeName[];
  /** SubjectPublicKeyInfo in DER. */
  readonly publicKey: Uint8Array;
}

/**
 * Attribute types under OID 2.5.4: common name, serial number, country, locality, province, street, organization, unit,
 * postal code.
 */
const COMMON_NAME = 3;
const ORGANIZATION = 10;
const PARTS: readonly number[] = [COMMON_NAME, 5, 6, 7, 8, 9, ORGANIZATION, 11, 17];
const EXTENSION_REQUEST = '2a864886f70d01090e';
const ALTERNATIVE_NAMES = '551d11';
const NAME_KINDS: Readonly<Record<number, AlternativeName['kind']>> = {
  0x81: 'email',
  0x82: 'dns',
  0x86: 'uri',
  0x87: 'address',
};
/** UTF8String, NumericString, PrintableString, IA5String. */
const PLAIN_TEXTS: readonly number[] = [0x0c, 0x12, 0x13, 0x16];
const WIDE_TEXT = 0x1e;

type Element = ReturnType<typeof parseDerElements>[number];

function textOf({ whole, content }: Element): string {
  const tag = whole[0]!;
  if (PLAIN_TEXTS.includes(tag)) return content.toString('utf8');
  if (tag === WIDE_TEXT && content.length % 2 === 0) return Buffer.from(content).swap16().toString('utf16le');
  throw new Error('x509: unsupported string type in subject');
}

function subjectPart(attribute: Element): SubjectPart[] {
  const [id, value] = parseDerElements(attribute.content);
  const type = id?.content.length === 3 && id.content.readUInt16BE() === 0x5504 ? id.content[2]! : 0;
  return value && PARTS.includes(type) ? [{ type, text: textOf(value) }] : [];
}

/** Returns the value (the last element) of the first pair with this OID. */
function findValue(pairs: readonly Element[], id: string): Element | undefined {
  const parts = pairs.map((pair) => parseDerElements(pair.content));
  return parts.find(([first]) => first?.content.toString('hex') === id)?.at(-1);
}

function readAlternativeNames(attributes: Element | undefined): AlternativeName[] {
  const wanted = attributes && findValue(parseDerElements(attributes.content), EXTENSION_REQUEST);
  const [extensions] = wanted ? parseDerElements(wanted.content) : [];
  const value = extensions && findValue(parseDerElements(extensions.content), ALTERNATIVE_NAMES);
  const [names] = value ? parseDerElements(value.content) : [];
  return parseDerElements(names?.content ?? Buffer.alloc(0)).flatMap(({ whole, content }) => {
    const kind = NAME_KINDS[whole[0]!];
    return kind ? [{ kind, value: content }] : [];
  });
}

/** `request` is base64-encoded PEM, as in `spec.request`. Throws if it is malformed. */
export function requestedCertificate(request: string): RequestedCertificate {
  const [block] = pemBlocks(Buffer.from(request, 'base64').toString('latin1'));
  const [whole] = parseDerElements(block?.der ?? Buffer.alloc(0));
  const [info] = parseDerElements(whole?.content ?? Buffer.alloc(0));
  const [, subjectName, publicKey, attributes] = parseDerElements(info?.content ?? Buffer.alloc(0));
  if (!subjectName || !publicKey) throw new Error('asn1: structure error: not a certificate request');
  const sets = parseDerElements(subjectName.content).flatMap(({ content }) => parseDerElements(content));
  const parts = sets.flatMap(subjectPart);
  const commonName = parts.findLast(({ type }) => type === COMMON_NAME);
  // The last common name applies. Drop the others, because a verifier might otherwise pick one that was never checked.
  const subject = parts.filter((part) => part.type !== COMMON_NAME || part === commonName);
  return {
    subject,
    commonName: commonName?.text ?? '',
    organizations: subject.flatMap(({ type, text }) => (type === ORGANIZATION ? [text] : [])),
    names: readAlternativeNames(attributes),
    publicKey: publicKey.whole,
  };
}
