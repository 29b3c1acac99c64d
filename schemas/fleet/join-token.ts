/**
 * A join token encodes what a machine needs to join a cluster: the join servers' addresses, a hash of the CA to verify
 * them, and a secret.
 */
import { createHash, X509Certificate } from 'node:crypto';
import { crc32 } from 'node:zlib';

export interface JoinToken {
  readonly isControl: boolean;
  /** Whether the token is for a non-voting control-plane node. `isControl` is then false. */
  readonly isNonVoting?: boolean;
  /** Whether the joining machine replaces an existing one. */
  readonly isReplacing: boolean;
  /** Whether `places` are public endpoints, through which the machine also reaches NATS. */
  readonly isPublic?: boolean;
  /** Whether the token is for a site. Only the cluster's record of the token names the site. */
  readonly hasSite?: boolean;
  /** Whether the token is long-lived, for a disk image. */
  readonly isEnrolment?: boolean;
  /** Whether the token admits a cluster to a federation. `places` and `authority` are then those of the hub's API. */
  readonly isMember?: boolean;
  /** The token's public identifier: six bytes in hex. */
  readonly id: string;
  /** Sixteen bytes in hex. */
  readonly secret: string;
  /** Hex SHA-256 of the fleet CA's public key, which does not change when the CA certificate is renewed. */
  readonly authority: string;
  /** Expiry time. The encoded token has a resolution of one second. */
  readonly untilMs: number;
  /** Join addresses of all control-plane nodes, such as `10.0.0.1:16443` or `[fd00::1]:16443`. */
  readonly places: readonly string[];
}

const PREFIX = 'troupe1.';
const FIXED_BYTES = 1 + 4 + 6 + 16 + 32;
const SUM_BYTES = 4;
/** Flag bits of the first byte. */
const CONTROL = 1;
const REPLACING = 2;
const PUBLIC = 4;
const SITE = 8;
const ENROLMENT = 16;
const NON_VOTING = 32;
const MEMBER = 64;

/** The message is a single line. */
export class JoinTokenError extends Error {
  override readonly name = 'JoinTokenError';
}

/** The SHA-256 hash of the CA's public key in hex, as embedded in join tokens. */
export function hashCaKey(certificatePem: string): string {
  const key = new X509Certificate(certificatePem).publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest('hex');
}

export function encodeJoinToken(token: JoinToken): string {
  const { isControl, isReplacing, isPublic, hasSite, isEnrolment, id, secret, authority, untilMs, places } = token;
  const head = Buffer.alloc(5);
  head.writeUInt8(
    (isControl ? CONTROL : 0) |
      (isReplacing ? REPLACING : 0) |
      (isPublic ? PUBLIC : 0) |
      (hasSite ? SITE : 0) |
      (isEnrolment ? ENROLMENT : 0) |
      (token.isNonVoting ? NON_VOTING : 0) |
      (token.isMember ? MEMBER : 0),
  );
  head.writeUInt32BE(Math.floor(untilMs / 1000), 1);
  const secrets = [id, secret, authority].map((text) => Buffer.from(text, 'hex'));
  const body = Buffer.concat([head, ...secrets, Buffer.from(places.join(','))]);
  return PREFIX + Buffer.concat([body, checksumOf(body)]).toString('base64url');
}

/** Throws JoinTokenError if the text is not a token, or is truncated or corrupted. */
export function parseJoinToken(text: string): JoinToken {
  if (!text.startsWith(PREFIX)) throw new JoinTokenError(`invalid join token: a token starts with ${PREFIX}`);
  const bytes = Buffer.from(text.slice(PREFIX.length), 'base64url');
  const body = bytes.subarray(0, -SUM_BYTES);
  if (body.length <= FIXED_BYTES || !checksumOf(body).equals(bytes.subarray(-SUM_BYTES)))
    throw new JoinTokenError('the join token is incomplete or corrupted: copy the whole token, including `troupe1.`');
  const hex = (start: number, end: number) => body.subarray(start, end).toString('hex');
  return {
    isControl: (body.readUInt8(0) & CONTROL) !== 0,
    isReplacing: (body.readUInt8(0) & REPLACING) !== 0,
    ...((body.readUInt8(0) & PUBLIC) !== 0 && { isPublic: true }),
    ...((body.readUInt8(0) & SITE) !== 0 && { hasSite: true }),
    ...((body.readUInt8(0) & ENROLMENT) !== 0 && { isEnrolment: true }),
    ...((body.readUInt8(0) & NON_VOTING) !== 0 && { isNonVoting: true }),
    ...((body.readUInt8(0) & MEMBER) !== 0 && { isMember: true }),
    untilMs: body.readUInt32BE(1) * 1000,
    id: hex(5, 11),
    secret: hex(11, 27),
    authority: hex(27, FIXED_BYTES),
    places: body.subarray(FIXED_BYTES).toString().split(','),
  };
}

/** Detects copy-and-paste errors. It is not a security measure. */
function checksumOf(body: Uint8Array): Buffer {
  const sum = Buffer.alloc(SUM_BYTES);
  sum.writeUInt32BE(crc32(body));
  return sum;
}
