/** Answers DNS queries: cluster names from the cluster's records, all others from upstream servers. */
import { CLUSTERSET_DOMAIN } from '../../schemas/multicluster/multicluster-service.js';
import { SharedSlots } from '../../runtime/process/shared-slots.js';
import { skipItem } from '../../runtime/process/skipped-items.js';
import type { AliasAnswerer } from './alias-answerer.js';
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

export interface ResolverDependencies {
  readonly zone: Zone;
  readonly records: ClusterRecords;
  readonly aliases?: Pick<AliasAnswerer, 'knows' | 'isOwnName' | 'answer'>;
  /** Whether `records` is known to be incomplete. Cluster names without an answer then get SERVFAIL. */
  readonly areRecordsMissing?: () => boolean;
  readonly forwarder: Pick<Forwarder, 'forward'>;
  /** Undefined if the client is no pod of this node. Namespaces share the limits on waiting queries. */
  readonly namespaceOf?: (client: string) => string | undefined;
  /**
   * Returns the address at which pods reach a host name served by this machine's ingress proxy, or undefined for other
   * names.
   */
  readonly ingressAddressOf?: ((name: string, client: string) => string | undefined) | undefined;
}

export class Resolver {
  readonly #waiting = new SharedSlots(dnsLimits.queriesMax);

  constructor(private readonly deps: ResolverDependencies) {}

  /** Returns undefined if the message must be ignored. Malformed input never causes a rejection. */
  async reply(message: Buffer, overTcp: boolean, client = ''): Promise<Buffer | undefined> {
    const query = readQuery(message);
    if (!query) return undefined;
    if (!('question' in query)) return codeOnly(query);
    if (query.class !== INTERNET) return codeOnly({ ...query, code: responseCodes.refused });
    return this.#answer(query, overTcp, client).catch((error: unknown) => {
      skipItem('dns', query.name, error);
      return failureReply(query, 'silence');
    });
  }

  async #answer(query: DnsQuery, overTcp: boolean, client: string): Promise<Buffer | undefined> {
    const limitBytes = overTcp ? MESSAGE_BYTES_MAX : udpLimit(query);
    const { records, zone, aliases } = this.deps;
    let own = answerOf(records, zone, query.name, query.type) ?? clusterSetAnswer(records, zone, query);
    if (aliases?.knows(query.name) && (own?.code !== responseCodes.noError || aliases.isOwnName(query.name, client)))
      own = (await aliases.answer(query.name, query.type, client)) ?? own;
    if (own?.answers.length === 0 && this.deps.areRecordsMissing?.()) return failureReply(query, 'silence');
    if (own && own.externalTarget === undefined)
      return fitted(query, writeAnswer(query, rotateAddresses(own, query.id), TTL_SECONDS), limitBytes);
    const proxyAddresses = isForAddress(query) ? this.deps.ingressAddressOf?.(query.name, client) : undefined;
    const party = this.deps.namespaceOf?.(client) ?? '';
    const release = this.#waiting.tryTake(party);
    if (!release) return failureReply(query, 'silence');
    try {
      if (own) return await this.#followed(query, own, limitBytes, party);
      return await (proxyAddresses
        ? this.#served(query, proxyAddresses, limitBytes, party)
        : this.#forwarded(query, limitBytes, party));
    } finally {
      release();
    }
  }

  /**
   * Resolves an ingress host to the ingress proxy if the name is unknown upstream or resolves to loopback, which in a
   * pod is the pod itself. Names that exist externally are forwarded, because anyone who can write an Ingress could
   * otherwise hijack them.
   */
  async #served(query: DnsQuery, address: string, limitBytes: number, party: string): Promise<Buffer | undefined> {
    const { name } = query;
    const question = questionOf(name, recordTypes.A);
    const result = isLocal(name)
      ? 'nobody'
      : await this.deps.forwarder.forward(name, { question, checkingDisabled: false, wantsSignatures: false }, party);
    if (result === 'silence') return failureReply(query, result);
    if (result !== 'nobody' && existsUpstream(result.message, question.length, name))
      return this.#forwarded(query, limitBytes, party);
    const answers = query.type === recordTypes.A ? [{ name, type: 'A' as const, address }] : [];
    return fitted(query, writeAnswer(query, { code: responseCodes.noError, answers }, TTL_SECONDS), limitBytes);
  }

  async #forwarded(query: DnsQuery, limitBytes: number, party: string): Promise<Buffer | undefined> {
    const upstreamQuery = {
      question: query.question,
      checkingDisabled: (query.flags & flagBits.checkingDisabled) !== 0,
      wantsSignatures: query.edns?.wantsSignatures ?? false,
    };
    const answer = await this.deps.forwarder.forward(query.name, upstreamQuery, party);
    if (typeof answer === 'string') return failureReply(query, answer);
    return fitted(query, answer.message, limitBytes, answer.agedSeconds) ?? failureReply(query, 'silence');
  }

  /** Adds the addresses of an ExternalName Service's target to the answer. */
  async #followed(query: DnsQuery, own: DnsAnswer, limitBytes: number, party: string): Promise<Buffer | undefined> {
    const name = own.externalTarget!;
    if (!isForAddress(query)) return fitted(query, writeAnswer(query, own, TTL_SECONDS), limitBytes);
    const question = questionOf(name, query.type);
    const upstreamQuery = { question, checkingDisabled: false, wantsSignatures: false };
    const result = await this.deps.forwarder.forward(name, upstreamQuery, party);
    if (result === 'silence') return failureReply(query, result);
    const addresses = result === 'nobody' ? [] : addressesIn(result.message, question.length, name, query.type);
    const answers = [...own.answers, ...addresses];
    return fitted(query, writeAnswer(query, { ...own, answers }, TTL_SECONDS), limitBytes);
  }
}

function clusterSetAnswer({ clusterSet }: ClusterRecords, zone: Zone, { name, type }: DnsQuery): DnsAnswer | undefined {
  return clusterSet && answerOf(clusterSet, { ...zone, domain: CLUSTERSET_DOMAIN, schemaVersion: '1.0.0' }, name, type);
}

const isForAddress = ({ type }: DnsQuery): boolean => type === recordTypes.A || type === recordTypes.AAAA;

/** These names always refer to the local host (RFC 6761). */
const isLocal = (name: string): boolean => name === 'localhost' || name.endsWith('.localhost');

/**
 * Whether the name exists upstream other than as a loopback address. Also true if an upstream error leaves that
 * unknown.
 */
function existsUpstream(message: Buffer, questionBytes: number, name: string): boolean {
  const code = message[3]! & 0xf;
  if (code !== responseCodes.noError) return code !== responseCodes.nameError;
  const addresses = addressesIn(message, questionBytes, name, recordTypes.A);
  return (
    addresses.length === 0 || addresses.some((record) => !('address' in record && record.address.startsWith('127.')))
  );
}

/**
 * Without upstream servers, only cluster names exist, so NXDOMAIN stops the client from retrying. Otherwise returns
 * SERVFAIL.
 */
function failureReply(query: DnsQuery, reason: NoAnswer): Buffer {
  return codeOnly({ ...query, code: reason === 'nobody' ? responseCodes.nameError : responseCodes.serverFailure });
}

/** Extracts the addresses of a response as records of `name`, flattening any CNAME chain. */
function addressesIn(message: Buffer, questionBytes: number, name: string, wanted: number): DnsRecord[] {
  const records = recordOffsets(message, HEADER_BYTES + questionBytes) ?? [];
  return records
    .filter(({ section, type }) => section === 'answer' && type === wanted)
    .flatMap(({ dataAt, end }): DnsRecord[] => {
      const data = message.subarray(dataAt, end);
      if (wanted === recordTypes.A) return data.length === 4 ? [{ name, type: 'A', address: data.join('.') }] : [];
      const words = data.toString('hex').match(/.{4}/g) ?? [];
      return words.length === 8 ? [{ name, type: 'AAAA', address: words.join(':') }] : [];
    });
}

/** Rotates the addresses, since many clients use only the first. */
function rotateAddresses(answer: DnsAnswer, by: number): DnsAnswer {
  const { answers } = answer;
  const isAddresses = answers.length > 1 && answers.every((record) => record.type === 'A' || record.type === 'AAAA');
  if (!isAddresses) return answer;
  const first = by % answers.length;
  return { ...answer, answers: [...answers.slice(first), ...answers.slice(0, first)] };
}
