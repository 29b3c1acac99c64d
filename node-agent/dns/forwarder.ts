/**
 * Forwards queries for names outside the cluster. It tries upstream servers in turn, merges identical queries and
 * detects forwarding loops.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Random } from '../../runtime/process/random.js';
import { SharedSlots } from '../../runtime/process/shared-slots.js';
import { type AgedAnswer, AnswerCache } from './answer-cache.js';
import { dnsLimits } from './dns-limits.js';
import { recordTypes, responseCodes } from './message-format.js';
import { type UpstreamQuery, questionOf, upstreamQuery } from './upstream-query.js';
import type { UpstreamServer, UpstreamServers } from './upstream-servers.js';

/** Sends a query and returns the complete response, falling back to TCP if necessary. Rejects on timeout. */
export type Exchange = (server: UpstreamServer, query: Buffer, questionBytes: number) => Promise<Buffer>;

export interface ForwarderDependencies {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly servers: UpstreamServers;
  readonly exchange: Exchange;
}

/** `nobody`: no upstream server is configured. `silence`: none responded, or the query looped back. */
export type NoAnswer = 'nobody' | 'silence';

const textOf = ({ address, port }: UpstreamServer) => `${address} port ${port}`;

export class Forwarder {
  readonly #cache: AnswerCache;
  readonly #pending = new Map<string, Promise<Buffer | NoAnswer>>();
  readonly #questions = new SharedSlots(dnsLimits.questionsMax);
  /** By server: until when it is tried last or, after a loop, skipped. */
  readonly #penalties = new Map<string, { readonly untilMs: number; readonly isLoop: boolean }>();
  /** Probe names that were sent to a server to see whether they loop back. */
  readonly #probes = new Map<string, UpstreamServer>();

  constructor(private readonly deps: ForwarderDependencies) {
    this.#cache = new AnswerCache(deps.clock);
  }

  /** `name` must be lowercase. `party` is the client's namespace. */
  async forward(name: string, query: UpstreamQuery, party = ''): Promise<AgedAnswer | NoAnswer> {
    const probed = this.#probes.get(name);
    if (probed) return this.#onLoop(probed);
    const key = `${query.question.toString('latin1').toLowerCase()}${query.checkingDisabled}${query.wantsSignatures}`;
    const cached = this.#cache.get(key);
    if (cached) return cached;
    let answer = this.#pending.get(key);
    if (!answer) {
      const release = this.#questions.tryTake(party);
      if (!release) return 'silence';
      answer = this.#queryServers(name, query, key).finally(() => {
        this.#pending.delete(key);
        release();
      });
      this.#pending.set(key, answer);
    }
    const message = await answer;
    return typeof message === 'string' ? message : { message, agedSeconds: 0 };
  }

  /** If a server returns a failure, the next one is tried. If all fail, the first failure is returned. */
  async #queryServers(name: string, query: UpstreamQuery, key: string): Promise<Buffer | NoAnswer> {
    const servers = await this.deps.servers.serversFor(name);
    if (servers.length === 0) return 'nobody';
    let failure: Buffer | undefined;
    for (const server of this.#inOrder(servers)) {
      const message = await this.#exchange(server, query);
      if (!message) continue;
      const code = message[3]! & 0xf;
      if (code === responseCodes.noError || code === responseCodes.nameError) {
        this.#cache.add(key, message, query.question.length);
        return message;
      }
      failure ??= message;
    }
    return failure ?? 'silence';
  }

  /** Servers that recently timed out come last. Servers that loop back are omitted. */
  #inOrder(servers: readonly UpstreamServer[]): readonly UpstreamServer[] {
    const nowMs = this.deps.clock.monotonic();
    const restOf = (server: UpstreamServer) => {
      const rest = this.#penalties.get(textOf(server));
      return rest && rest.untilMs > nowMs ? rest : undefined;
    };
    const candidates = servers.filter((server) => !restOf(server)?.isLoop);
    return [...candidates.filter((server) => !restOf(server)), ...candidates.filter((server) => restOf(server))];
  }

  async #exchange(server: UpstreamServer, query: UpstreamQuery): Promise<Buffer | undefined> {
    const [high = 0, low = 0] = this.deps.random.bytes(2);
    try {
      const message = await this.deps.exchange(server, upstreamQuery((high << 8) | low, query), query.question.length);
      this.#penalties.delete(textOf(server));
      return message;
    } catch (error) {
      this.deps.logger.debug(
        { server: textOf(server), error: (error as Error).message },
        'upstream DNS server did not respond',
      );
      this.#penalize(server, dnsLimits.upstreamPenaltyMs, false);
      this.#probe(server);
      return undefined;
    }
  }

  #penalize(server: UpstreamServer, ms: number, isLoop: boolean): void {
    if (!isLoop && this.#penalties.get(textOf(server))?.isLoop) return;
    this.#penalties.set(textOf(server), { untilMs: this.deps.clock.monotonic() + ms, isLoop });
  }

  /**
   * In a forwarding loop a query waits for itself and times out. A probe with a random name shows whether that was the
   * cause. Servers that respond are never probed.
   */
  #probe(server: UpstreamServer): void {
    if ([...this.#probes.values()].some((probed) => textOf(probed) === textOf(server))) return;
    const name = `${this.deps.random.uuid().replaceAll('-', '')}.invalid`;
    this.#probes.set(name, server);
    const query = { question: questionOf(name, recordTypes.A), checkingDisabled: false, wantsSignatures: false };
    const [high = 0, low = 0] = this.deps.random.bytes(2);
    void this.deps
      .exchange(server, upstreamQuery((high << 8) | low, query), query.question.length)
      .catch(() => undefined)
      .finally(() => this.#probes.delete(name));
  }

  #onLoop(server: UpstreamServer): NoAnswer {
    this.#penalize(server, dnsLimits.loopPenaltyMs, true);
    const message = `DNS forwarding loop: upstream server ${textOf(server)} forwards queries back to the cluster DNS and is skipped. Specify another server with --dns-upstream`;
    this.deps.logger.warn({ server: textOf(server) }, message);
    return 'silence';
  }
}
