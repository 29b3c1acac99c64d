/**
 * Finalizes every response, local or upstream: sets the client's id and question, and truncates to the client's size
 * limit. Pure.
 */
import {
  flagBits,
  HEADER_BYTES,
  MESSAGE_BYTES_MAX,
  type RecordOffsets,
  recordOffsets,
  recordTypes,
  responseCodes,
} from './message-format.js';
import type { DnsQuery, RefusedQuery } from './query.js';

/** The largest payload that avoids IP fragmentation on practically any network. */
export const UDP_BYTES_MAX = 1_232;
const UDP_BYTES_MIN = 512;
const OPTION_BYTES = 11;

/** Returns the maximum UDP response size for this client. */
export function udpLimit({ edns }: DnsQuery): number {
  return Math.min(UDP_BYTES_MAX, Math.max(UDP_BYTES_MIN, edns?.payloadBytes ?? 0));
}

/**
 * Truncates a complete response to `limitBytes`, or returns undefined if it is malformed. If answers are dropped, the
 * TC flag tells the client to retry over TCP. Old musl versions never retry, so as many answers as fit are kept.
 */
export function fitted(query: DnsQuery, whole: Buffer, limitBytes: number, agedSeconds = 0): Buffer | undefined {
  const questionEnd = HEADER_BYTES + query.question.length;
  const records = whole.length < questionEnd ? undefined : recordOffsets(whole, questionEnd);
  if (!records) return undefined;
  const room = Math.min(limitBytes, MESSAGE_BYTES_MAX) - (query.edns ? OPTION_BYTES : 0);
  const kept = recordsThatFit(records, room);
  const end = kept.at(-1)?.end ?? questionEnd;
  const reply = Buffer.alloc(end + (query.edns ? OPTION_BYTES : 0));
  whole.copy(reply, 0, 0, end);
  query.question.copy(reply, HEADER_BYTES);
  const lacksAnswers = records.some((record) => record.section === 'answer' && record.end > end);
  reply.writeUInt16BE(query.id, 0);
  reply.writeUInt16BE(whole.readUInt16BE(2) | (lacksAnswers ? flagBits.truncated : 0), 2);
  for (const [index, section] of (['answer', 'authority', 'additional'] as const).entries())
    reply.writeUInt16BE(kept.filter((record) => record.section === section).length, 6 + 2 * index);
  for (const { ttlAt } of kept) reply.writeUInt32BE(Math.max(0, whole.readUInt32BE(ttlAt) - agedSeconds), ttlAt);
  if (query.edns) addOption(reply, end, query.edns.wantsSignatures);
  return reply;
}

/**
 * Returns the records that fit, stopping at the OPT record. OPT is hop-by-hop, so ours replaces it; later records are
 * not needed.
 */
function recordsThatFit(records: readonly RecordOffsets[], room: number): readonly RecordOffsets[] {
  const left = records.findIndex(({ type, end }) => end > room || type === recordTypes.OPT);
  return left === -1 ? records : records.slice(0, left);
}

function addOption(reply: Buffer, at: number, wantsSignatures: boolean, highCode = 0): void {
  reply.writeUInt16BE(recordTypes.OPT, at + 1);
  reply.writeUInt16BE(UDP_BYTES_MAX, at + 3);
  reply[at + 5] = highCode;
  reply.writeUInt16BE(wantsSignatures ? 0x8000 : 0, at + 7);
  reply.writeUInt16BE(reply.readUInt16BE(10) + 1, 10);
}

/** Builds a response with only a code, for a query that is malformed or cannot be answered now. */
export function codeOnly({ id, flags, code, question }: RefusedQuery & { readonly question?: Buffer }): Buffer {
  const end = HEADER_BYTES + (question?.length ?? 0);
  const isExtended = code === responseCodes.badVersion;
  const reply = Buffer.alloc(end + (isExtended ? OPTION_BYTES : 0));
  const kept = flags & (flagBits.recursionDesired | flagBits.checkingDisabled | 0x7800);
  reply.writeUInt16BE(id, 0);
  reply.writeUInt16BE(flagBits.response | flagBits.recursionAvailable | kept | (code & 0xf), 2);
  reply.writeUInt16BE(question ? 1 : 0, 4);
  question?.copy(reply, HEADER_BYTES);
  if (isExtended) addOption(reply, end, false, code >> 4);
  return reply;
}
