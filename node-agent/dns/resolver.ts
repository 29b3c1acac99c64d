/** From the bytes of a query to those of its answer: the cluster's names from its records, all others from upstream. */
import { answerOf, TTL_SECONDS, type Zone } from './answerer.js';
import type { ClusterRecords } from './cluster-records.js';
import { dnsLimits } from './dns-limits.js';
import type { Forwarder, NoAnswer } from './forwarder.js';
import {
  flagBits,
  HEADER_BYTES,
  INTERNET,
  MESSAGE_BYTES_MAX,
  recordOffsets,
  recordTypes,
  responseCodes,
} from './message-format.js';
import { writeAnswer } from './message-writer.js';
import { type DnsQuery, readQuery } from './query.js';
import type { DnsAnswer, DnsRecord } from './records.js';
import { codeOnly, fitted, udpLimit } from './reply.js';
import { questionOf } from './upstream-query.js';

export interface ResolverParts {
  readonly zone: Zone;
  readonly records: ClusterRecords;
  readonly forwarder: Pick<Forwarder, 'ask'>;
  /** Where pods find a host that this machine serves for others; undefined for names that it doesn't. */
  readonly edgeAt?: ((name: string) => string | undefined) | undefined;
}

export class Resolver {
  #waiting = 0;

  constructor(private readonly parts: ResolverParts) {}

  /** Undefined for what gets no answer. Never rejects because of what was sent. */
  async reply(message: Buffer, overTcp: boolean): Promise<Buffer | undefined> {
    const query = readQuery(message);
    if (!query) return undefined;
    if (!('question' in query)) return codeOnly(query);
    if (query.class !== INTERNET) return codeOnly({ ...query, code: responseCodes.refused });
    const limitBytes = overTcp ? MESSAGE_BYTES_MAX : udpLimit(query);
    const own = answerOf(this.parts.records, this.parts.zone, query.name, query.type);
    if (own && own.leadsTo === undefined)
      return fitted(query, writeAnswer(query, turned(own, query.id), TTL_SECONDS), limitBytes);
    if (this.#waiting >= dnsLimits.queriesMax) return unanswered(query, 'silence');
    const edge = isForAddress(query) ? this.parts.edgeAt?.(query.name) : undefined;
    this.#waiting++;
    try {
      if (own) return await this.#followed(query, own, limitBytes);
      return await (edge ? this.#served(query, edge, limitBytes) : this.#forwarded(query, limitBytes));
    } finally {
      this.#waiting--;
    }
  }

  /**
   * Its name may be known to nobody else, or lead to 127.0.0.1, which is another place in each pod. What somebody outside has stays theirs: whoever may write an Ingress can put
   * any name there.
   */
  async #served(query: DnsQuery, address: string, limitBytes: number): Promise<Buffer | undefined> {
    const { name } = query;
    const question = questionOf(name, recordTypes.A);
    const told = isLocal(name)
      ? 'nobody'
      : await this.parts.forwarder.ask(name, { question, checkingDisabled: false, wantsSignatures: false });
    if (told === 'silence') return unanswered(query, told);
    if (told !== 'nobody' && isSomewhere(told.message, question.length, name))
      return this.#forwarded(query, limitBytes);
    const answers = query.type === recordTypes.A ? [{ name, type: 'A' as const, address }] : [];
    return fitted(query, writeAnswer(query, { code: responseCodes.noError, answers }, TTL_SECONDS), limitBytes);
  }

  async #forwarded(query: DnsQuery, limitBytes: number): Promise<Buffer | undefined> {
    const answer = await this.parts.forwarder.ask(query.name, {
      question: query.question,
      checkingDisabled: (query.flags & flagBits.checkingDisabled) !== 0,
      wantsSignatures: query.edns?.wantsSignatures ?? false,
    });
    if (typeof answer === 'string') return unanswered(query, answer);
    return fitted(query, answer.message, limitBytes, answer.agedSeconds) ?? unanswered(query, 'silence');
  }

  /** Adds the addresses of the name outside the cluster that a Service stands for. */
  async #followed(query: DnsQuery, own: DnsAnswer, limitBytes: number): Promise<Buffer | undefined> {
    const name = own.leadsTo!;
    if (!isForAddress(query)) return fitted(query, writeAnswer(query, own, TTL_SECONDS), limitBytes);
    const question = questionOf(name, query.type);
    const told = await this.parts.forwarder.ask(name, { question, checkingDisabled: false, wantsSignatures: false });
    if (told === 'silence') return unanswered(query, told);
    const addresses = told === 'nobody' ? [] : addressesIn(told.message, question.length, name, query.type);
    const answers = [...own.answers, ...addresses];
    return fitted(query, writeAnswer(query, { ...own, answers }, TTL_SECONDS), limitBytes);
  }
}

const isForAddress = ({ type }: DnsQuery): boolean => type === recordTypes.A || type === recordTypes.AAAA;

/** Each machine has these names for itself (RFC 6761). */
const isLocal = (name: string): boolean => name === 'localhost' || name.endsWith('.localhost');

/** Also where it can't be said now. */
function isSomewhere(message: Buffer, questionBytes: number, name: string): boolean {
  const code = message[3]! & 0xf;
  if (code !== responseCodes.noError) return code !== responseCodes.nameError;
  const addresses = addressesIn(message, questionBytes, name, recordTypes.A);
  return addresses.length === 0 || addresses.some((one) => !('address' in one && one.address.startsWith('127.')));
}

/** On a machine that knows no DNS, the cluster's names are all there are: a client needn't try again. */
function unanswered(query: DnsQuery, why: NoAnswer): Buffer {
  return codeOnly({ ...query, code: why === 'nobody' ? responseCodes.nameError : responseCodes.serverFailure });
}

/** As records of `name`, whatever names led to them there. */
function addressesIn(message: Buffer, questionBytes: number, name: string, wanted: number): DnsRecord[] {
  const places = recordOffsets(message, HEADER_BYTES + questionBytes) ?? [];
  return places
    .filter(({ section, type }) => section === 'answer' && type === wanted)
    .flatMap(({ dataAt, end }): DnsRecord[] => {
      const data = message.subarray(dataAt, end);
      if (wanted === recordTypes.A) return data.length === 4 ? [{ name, type: 'A', address: data.join('.') }] : [];
      const words = data.toString('hex').match(/.{4}/g) ?? [];
      return words.length === 8 ? [{ name, type: 'AAAA', address: words.join(':') }] : [];
    });
}

/** Begins with another address each time, since many clients take the first. */
function turned(answer: DnsAnswer, by: number): DnsAnswer {
  const { answers } = answer;
  const isAddresses = answers.length > 1 && answers.every((record) => record.type === 'A' || record.type === 'AAAA');
  if (!isAddresses) return answer;
  const first = by % answers.length;
  return { ...answer, answers: [...answers.slice(first), ...answers.slice(0, first)] };
}
