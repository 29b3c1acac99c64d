/** Encodes DNS responses with name compression, which fits 29 addresses into 512 bytes instead of 10. */
import { wordsOf } from './ip-words.js';
import { flagBits, HEADER_BYTES, INTERNET, MESSAGE_BYTES_MAX, recordTypes } from './message-format.js';
import type { DnsQuery } from './query.js';
import type { DnsAnswer, DnsRecord } from './records.js';

/** Pointers have 14 bits. */
const POINTED_MAX = 0x3fff;
/** Space reserved for the EDNS record. */
const OPTION_BYTES = 11;
/** The longest record: an owner name, fixed fields, and data with another name. */
const RECORD_BYTES_MAX = 2 * 256 + 32;

/** Shared, since encoding is synchronous. Allocating and zeroing 64 kB per response would be wasteful. */
const scratch = Buffer.alloc(MESSAGE_BYTES_MAX + RECORD_BYTES_MAX);

/**
 * Encodes the full response without EDNS; `fitted` then adapts it to the client's limits. Records beyond 64 kB are
 * omitted.
 */
export function writeAnswer(query: DnsQuery, answer: DnsAnswer, ttlSeconds: number): Buffer {
  const writer = new MessageWriter(query.question, query.name);
  const counts = [answer.answers, answer.authority ?? [], answer.additionals ?? []].map((records) =>
    writer.records(records, ttlSeconds),
  );
  const kept = query.flags & (flagBits.recursionDesired | flagBits.checkingDisabled);
  const flags = flagBits.response | flagBits.authoritative | flagBits.recursionAvailable | kept | answer.code;
  const header = [query.id, flags | (counts[0]! < answer.answers.length ? flagBits.truncated : 0), 1, ...counts];
  for (const [index, word] of header.entries()) scratch.writeUInt16BE(word, 2 * index);
  return Buffer.from(scratch.subarray(0, writer.length));
}

class MessageWriter {
  #at = HEADER_BYTES;
  /** The offset of each name written so far. */
  readonly #offsets = new Map<string, number>();

  constructor(question: Buffer, name: string) {
    question.copy(scratch, this.#at);
    this.#remember(name, this.#at);
    this.#at += question.length;
  }

  get length(): number {
    return this.#at;
  }

  /** Returns the number of records that fit. */
  records(records: readonly DnsRecord[], ttlSeconds: number): number {
    for (const [index, record] of records.entries()) {
      const start = this.#at;
      this.#record(record, ttlSeconds);
      if (this.#at <= MESSAGE_BYTES_MAX - OPTION_BYTES) continue;
      this.#at = start;
      return index;
    }
    return records.length;
  }

  #record(record: DnsRecord, ttlSeconds: number): void {
    this.#name(record.name);
    this.#writeUint16s(recordTypes[record.type], INTERNET, 0, ttlSeconds, 0);
    const dataAt = this.#at;
    this.#data(record, ttlSeconds);
    scratch.writeUInt16BE(this.#at - dataAt, dataAt - 2);
  }

  #data(record: DnsRecord, ttlSeconds: number): void {
    switch (record.type) {
      case 'A':
        return this.#bytes(record.address.split('.').map(Number));
      case 'AAAA':
        return this.#writeUint16s(...wordsOf(record.address));
      case 'SRV':
        this.#writeUint16s(0, record.weight, record.port);
        return this.#name(record.target, false); // RFC 2782 forbids a pointer here.
      case 'TXT':
        return this.#text(record.text);
      case 'SOA':
        this.#name(record.server);
        this.#name(record.mailbox);
        for (const number of [record.serial, record.refreshSeconds, record.retrySeconds, record.expireSeconds])
          this.#writeUint16s(Math.floor(number / 0x1_0000) & 0xffff, number & 0xffff);
        return this.#writeUint16s(0, ttlSeconds);
      default:
        return this.#name(record.target);
    }
  }

  #name(name: string, mayPoint = true): void {
    const start = this.#at;
    for (let rest = name; rest !== ''; rest = rest.slice(rest.indexOf('.') + 1 || rest.length)) {
      const offset = mayPoint ? this.#offsets.get(rest) : undefined;
      if (offset !== undefined) {
        this.#writeUint16s(0xc000 | offset);
        return this.#remember(name, start);
      }
      this.#text(rest.split('.', 1)[0]!);
    }
    this.#bytes([0]);
    this.#remember(name, start);
  }

  /**
   * Records the offsets of a name and its suffixes. Names with escaped characters have different lengths on the wire
   * and are skipped.
   */
  #remember(name: string, at: number): void {
    if (name.includes('\\')) return;
    for (let rest = name; rest !== '' && at <= POINTED_MAX;) {
      if (!this.#offsets.has(rest)) this.#offsets.set(rest, at);
      const labelBytes = rest.split('.', 1)[0]!.length;
      at += labelBytes + 1;
      rest = rest.slice(labelBytes + 1);
    }
  }

  #text(text: string): void {
    this.#bytes([text.length]);
    this.#at += scratch.write(text, this.#at, 'latin1');
  }

  #bytes(bytes: readonly number[]): void {
    for (const byte of bytes) scratch[this.#at++] = byte;
  }

  #writeUint16s(...words: readonly number[]): void {
    for (const word of words) this.#at = scratch.writeUInt16BE(word, this.#at);
  }
}
