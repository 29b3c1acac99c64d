/**
 * The wire format. Each NATS message is an array `[version, kind, …fields]`. Fields are positional, so that a later
 * version can append more. Messages are validated before they reach a handler.
 */
import type { Ask } from '../bus.js';
import type { TraceParents } from '../../schemas/messages/traces.js';
import { exactJsonBytes, parseWritten } from '../../schemas/meta/json-bytes.js';
import { decode, encode, joinEncoded, MalformedMessageError } from '../codec.js';
import type { ErrorRecord } from '../error-record.js';
import { natsLimits } from './limits.js';

const version = 1;

export const kinds = {
  asks: 1,
  answers: 2,
  event: 3,
  chunk: 4,
  open: 5,
  accept: 6,
  data: 7,
  credit: 8,
  close: 9,
  ping: 10,
  piece: 11,
  ack: 12,
} as const;

/**
 * `[number, id, address, method, message, budgetMs, from, isJson, traceParents?]`. The requester assigns the number to match the
 * reply. The message is sent as JSON text if possible, because V8 parses API objects twice as fast as msgpackr.
 */
export type AskRecord = readonly [number, string, string, string, unknown, number, 0 | 1, 0 | 1, TraceParents?];
/**
 * Encodes a request batch. One for a home subject also lists each request's shard subject (home-cache.ts). One from an
 * agent names its session, which announces that it accepts paced transfers (paced-sender.ts).
 */
export function encodeAsks(records: readonly AskRecord[], subjects?: readonly string[], session?: string): Buffer {
  if (session !== undefined) return encodeEnvelope(kinds.asks, records, null, session);
  return subjects ? encodeEnvelope(kinds.asks, records, subjects) : encodeEnvelope(kinds.asks, records);
}

/** `[number, 0, answer]` or `[number, 1, error]`. */
export type AnswerRecord = readonly [number, 0, unknown] | readonly [number, 1, ErrorRecord];

export interface Chunk {
  readonly transfer: string;
  readonly index: number;
  readonly count: number;
  readonly bytes: Uint8Array;
}

/** A part of a paced transfer. An empty one announces the transfer, or requests an acknowledgement. */
export interface Piece {
  readonly transfer: number;
  readonly offset: number;
  readonly totalBytes: number;
  readonly bytes: Uint8Array;
  /** The wire subject for acknowledgements. It also identifies the sender. */
  readonly ackTo: string;
  /** Identifies the message's content, so that an interrupted transfer can be resumed. */
  readonly digest: string;
  /** The number of the request that the message answers, or 0. */
  readonly request: number;
}

export interface Envelope {
  readonly kind: number;
  /** The fields after `version` and `kind`. */
  readonly fields: readonly unknown[];
}

export const encodeEnvelope = (kind: number, ...fields: readonly unknown[]): Buffer =>
  encode([version, kind, ...fields]);

/** An `AnswerRecord` whose value is already encoded. */
export type EncodedAnswer = readonly [number, 0 | 1, Buffer];

/** Gives the same bytes as `encodeEnvelope(kinds.answers, …)` does for the plain values. */
export function joinAnswers(answers: readonly EncodedAnswer[], ...fields: readonly unknown[]): Buffer {
  const records = answers.map(([number, isRejection, value]) =>
    joinEncoded([encode(number), encode(isRejection), value]),
  );
  return joinEncoded([encode(version), encode(kinds.answers), joinEncoded(records), ...fields.map(encode)]);
}

/** Throws MalformedMessageError if the message is malformed or has an unknown version. */
export function decodeEnvelope(bytes: Uint8Array): Envelope {
  const value = decode(bytes);
  if (!Array.isArray(value) || typeof value[1] !== 'number')
    throw new MalformedMessageError('the message is not a valid envelope');
  if (value[0] !== version)
    throw new MalformedMessageError(
      `unsupported message version ${String(value[0])}; this process supports version ${version}`,
    );
  return { kind: value[1], fields: value.slice(2) };
}

export function toAskRecord(number: number, ask: Ask, budgetMs: number): AskRecord {
  const json = ask.message === undefined ? undefined : exactJsonBytes(ask.message);
  const from = ask.from === 'user' ? 1 : 0;
  const record = [
    number,
    ask.id,
    ask.address,
    ask.method,
    json ?? ask.message,
    Math.max(0, budgetMs),
    from,
    json ? 1 : 0,
  ] as const;
  return ask.traceParents ? [...record, ask.traceParents] : record;
}

/**
 * Omits what a node link does not use, and what would be a fifth of a heartbeat: the subject already names the actor,
 * and an agent's requests are safe to repeat, so they need no ID.
 */
export const toAgentAskRecord = (number: number, ask: Ask, budgetMs: number): AskRecord =>
  toAskRecord(number, { ...ask, id: '', address: '' }, Math.floor(budgetMs));

/**
 * Decodes a request and subtracts `elapsedMs`, the time since its first chunk arrived, from its budget. Throws
 * MalformedMessageError.
 */
export function parseAsk(record: unknown, elapsedMs: number): { number: number; ask: Ask } {
  if (!Array.isArray(record)) throw new MalformedMessageError('the request record is not an array');
  const [number, id, address, method, sent, budgetMs, from, isJson, traceParents] = record as unknown[];
  if (
    !isNumber(number) ||
    typeof id !== 'string' ||
    typeof address !== 'string' ||
    typeof method !== 'string' ||
    !isNumber(budgetMs) ||
    (from !== 0 && from !== 1)
  )
    throw new MalformedMessageError('the request record has invalid fields');
  const left = Math.max(0, budgetMs - elapsedMs);
  const message = isJson === 1 ? parseJsonMessage(sent) : sent;
  const ask: Ask = { id, address, method, message, budgetMs: left, from: from === 1 ? 'user' : 'system' };
  if (typeof traceParents !== 'object' || traceParents === null) return { number, ask };
  return { number, ask: { ...ask, traceParents: traceParents as TraceParents } }; // The tracer validates each value.
}

function parseJsonMessage(bytes: unknown): unknown {
  try {
    return parseWritten(Buffer.from(bytes as Uint8Array).toString());
  } catch {
    throw new MalformedMessageError('the request body is not valid JSON');
  }
}

/** Throws MalformedMessageError. */
export function parseAnswers(fields: readonly unknown[]): readonly AnswerRecord[] {
  const [records] = fields;
  const isAnswer = (record: unknown) =>
    Array.isArray(record) && isNumber(record[0]) && (record[1] === 0 || record[1] === 1);
  if (!Array.isArray(records) || !records.every(isAnswer)) throw new MalformedMessageError('malformed reply batch');
  return records as readonly AnswerRecord[];
}

/** Throws MalformedMessageError. */
export function parseChunk([transfer, index, count, bytes]: readonly unknown[]): Chunk {
  if (
    typeof transfer !== 'string' ||
    transfer.length > 64 ||
    !isNumber(index) ||
    !isNumber(count) ||
    !(bytes instanceof Uint8Array) ||
    !(Number.isInteger(index) && index >= 0 && index < count && count <= natsLimits.chunksMax)
  )
    throw new MalformedMessageError('malformed chunk');
  return { transfer, index, count, bytes };
}

export const encodePiece = ({ transfer, offset, totalBytes, bytes, ackTo, digest, request }: Piece): Buffer =>
  encodeEnvelope(kinds.piece, transfer, offset, totalBytes, bytes, ackTo, digest, request);

/** Throws MalformedMessageError. */
export function parsePiece([transfer, offset, totalBytes, bytes, ackTo, digest, request]: readonly unknown[]): Piece {
  if (
    !isCount(transfer) ||
    !isCount(offset) ||
    !isCount(totalBytes) ||
    !isCount(request) ||
    !(bytes instanceof Uint8Array) ||
    totalBytes > natsLimits.messageBytesMax ||
    offset + bytes.length > totalBytes ||
    typeof digest !== 'string' ||
    digest.length > 64 ||
    // The subject goes into a protocol line, and NATS disconnects a client whose line is malformed or too long.
    typeof ackTo !== 'string' ||
    !/^[!-~]{1,1024}$/.test(ackTo)
  )
    throw new MalformedMessageError('malformed piece');
  return { transfer, offset, totalBytes, bytes, ackTo, digest, request };
}

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

export const isNumber = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);
