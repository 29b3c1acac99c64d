/**
 * The DNS message format (RFC 1035): its constants and the offsets of its records. Pure. Malformed input yields
 * undefined and never causes a loop.
 */

export const HEADER_BYTES = 12;
export const MESSAGE_BYTES_MAX = 65_535;

export const recordTypes = { A: 1, NS: 2, CNAME: 5, SOA: 6, PTR: 12, TXT: 16, AAAA: 28, SRV: 33, OPT: 41 } as const;
export const INTERNET = 1;

export const responseCodes = {
  noError: 0,
  formatError: 1,
  serverFailure: 2,
  nameError: 3,
  notImplemented: 4,
  refused: 5,
  badVersion: 16,
} as const;

export const flagBits = {
  response: 0x8000,
  authoritative: 0x0400,
  truncated: 0x0200,
  recursionDesired: 0x0100,
  recursionAvailable: 0x0080,
  checkingDisabled: 0x0010,
} as const;

const LABEL_BYTES_MAX = 63;
const POINTER = 0xc0;

/**
 * Returns the end offset of the name at `at` without following compression pointers, or undefined if it is malformed.
 */
export function endOfName(message: Buffer, at: number): number | undefined {
  while (at < message.length) {
    const length = message[at]!;
    if (length === 0) return at + 1;
    if (length >= POINTER) return at + 2 <= message.length ? at + 2 : undefined;
    if (length > LABEL_BYTES_MAX) return undefined;
    at += length + 1;
  }
  return undefined;
}

/** The offsets of a record within its message. */
export interface RecordOffsets {
  readonly section: 'answer' | 'authority' | 'additional';
  readonly start: number;
  readonly type: number;
  readonly ttlAt: number;
  readonly dataAt: number;
  readonly end: number;
}

const sections = ['answer', 'authority', 'additional'] as const;

/**
 * Returns all records after the question section, which ends at `at`, or undefined if the message is truncated. The
 * running time is bounded by the message length, regardless of its counts.
 */
export function recordOffsets(message: Buffer, at: number): RecordOffsets[] | undefined {
  const records: RecordOffsets[] = [];
  for (const [index, section] of sections.entries()) {
    for (let left = message.readUInt16BE(6 + 2 * index); left > 0; left--) {
      const nameEnd = endOfName(message, at);
      if (nameEnd === undefined || nameEnd + 10 > message.length) return undefined;
      const dataAt = nameEnd + 10;
      const end = dataAt + message.readUInt16BE(nameEnd + 8);
      if (end > message.length) return undefined;
      records.push({ section, start: at, type: message.readUInt16BE(nameEnd), ttlAt: nameEnd + 4, dataAt, end });
      at = end;
    }
  }
  return records;
}
