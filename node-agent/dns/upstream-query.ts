/** Builds upstream queries and matches responses to them. Pure. */
import { flagBits, HEADER_BYTES, INTERNET, recordTypes } from './message-format.js';
import { UDP_BYTES_MAX } from './reply.js';

export interface UpstreamQuery {
  /** The question section, including type and class. */
  readonly question: Buffer;
  readonly checkingDisabled: boolean;
  readonly wantsSignatures: boolean;
}

export function questionOf(name: string, type: number): Buffer {
  const labels = name.split('.').flatMap((label) => [Buffer.from([label.length]), Buffer.from(label, 'latin1')]);
  return Buffer.concat([...labels, Buffer.from([0, type >> 8, type & 0xff, 0, INTERNET])]);
}

export function upstreamQuery(id: number, { question, checkingDisabled, wantsSignatures }: UpstreamQuery): Buffer {
  const at = HEADER_BYTES + question.length;
  const message = Buffer.alloc(at + 11);
  const flags = flagBits.recursionDesired | (checkingDisabled ? flagBits.checkingDisabled : 0);
  for (const [index, word] of [id, flags, 1, 0, 0, 1].entries()) message.writeUInt16BE(word, 2 * index);
  question.copy(message, HEADER_BYTES);
  message.writeUInt16BE(recordTypes.OPT, at + 1);
  message.writeUInt16BE(UDP_BYTES_MAX, at + 3);
  message.writeUInt16BE(wantsSignatures ? 0x8000 : 0, at + 7);
  return message;
}

/** Compares both the id and the question, so a spoofed response must guess both. */
export function isAnswerTo(query: Buffer, questionBytes: number, message: Buffer): boolean {
  const end = HEADER_BYTES + questionBytes;
  if (message.length < end || !(message.readUInt16BE(2) & flagBits.response)) return false;
  if (message.readUInt16BE(0) !== query.readUInt16BE(0) || message.readUInt16BE(4) !== 1) return false;
  return textOf(query, end) === textOf(message, end);
}

const textOf = (message: Buffer, end: number) => message.toString('latin1', HEADER_BYTES, end).toLowerCase();

export const isTruncated = (message: Buffer): boolean => (message.readUInt16BE(2) & flagBits.truncated) !== 0;
