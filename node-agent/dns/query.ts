/**
 * Parses DNS queries. `dns-packet` is not used, because a single 64 KB message can keep it busy for 1.6 s. Pure, and
 * never throws.
 */
import { endOfName, flagBits, HEADER_BYTES, recordOffsets, recordTypes, responseCodes } from './message-format.js';

export interface DnsQuery {
  readonly id: number;
  readonly flags: number;
  /** The raw question section. The response repeats it with the same letter case. */
  readonly question: Buffer;
  /** Lowercase, without the trailing dot. A dot within a label is escaped as `\.`, so that names are unambiguous. */
  readonly name: string;
  readonly type: number;
  readonly class: number;
  /** Undefined if the client does not use EDNS (RFC 6891). */
  readonly edns: { readonly payloadBytes: number; readonly wantsSignatures: boolean } | undefined;
}

/** A query that is answered with only a response code. */
export interface RefusedQuery {
  readonly id: number;
  readonly flags: number;
  readonly code: number;
}

const NAME_BYTES_MAX = 255;
const SIGNATURES_WANTED = 0x8000;

/**
 * Returns undefined for messages that must be ignored: those shorter than a header, and responses, which two servers
 * could otherwise bounce back and forth forever.
 */
export function readQuery(message: Buffer): DnsQuery | RefusedQuery | undefined {
  if (message.length < HEADER_BYTES) return undefined;
  const id = message.readUInt16BE(0);
  const flags = message.readUInt16BE(2);
  if (flags & flagBits.response) return undefined;
  const refused = (code: number): RefusedQuery => ({ id, flags, code });
  if ((flags >> 11) & 0xf) return refused(responseCodes.notImplemented);
  const nameEnd = endOfName(message, HEADER_BYTES);
  const name = nameEnd === undefined ? undefined : nameOf(message.subarray(HEADER_BYTES, nameEnd));
  if (message.readUInt16BE(4) !== 1 || nameEnd === undefined || name === undefined || nameEnd + 4 > message.length)
    return refused(responseCodes.formatError);
  const records = recordOffsets(message, nameEnd + 4);
  if (!records) return refused(responseCodes.formatError);
  const option = records.find(({ type }) => type === recordTypes.OPT);
  if (option && message[option.ttlAt + 1] !== 0) return refused(responseCodes.badVersion);
  return {
    id,
    flags,
    question: message.subarray(HEADER_BYTES, nameEnd + 4),
    name,
    type: message.readUInt16BE(nameEnd),
    class: message.readUInt16BE(nameEnd + 2),
    edns: option && {
      payloadBytes: message.readUInt16BE(option.ttlAt - 2),
      wantsSignatures: (message.readUInt16BE(option.ttlAt + 2) & SIGNATURES_WANTED) !== 0,
    },
  };
}

/**
 * Decodes the question's name. Returns undefined if it is too long or has a compression pointer, which cannot be valid
 * in the first name.
 */
function nameOf(bytes: Buffer): string | undefined {
  if (bytes.length > NAME_BYTES_MAX || bytes.at(-1) !== 0) return undefined;
  const labels: string[] = [];
  for (let at = 0; bytes[at] !== 0; at += bytes[at]! + 1) {
    if (bytes[at]! > 63) return undefined;
    labels.push(
      bytes
        .toString('latin1', at + 1, at + 1 + bytes[at]!)
        .replaceAll(/[\\.]/g, String.raw`\$&`)
        .replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()),
    );
  }
  return labels.join('.');
}
