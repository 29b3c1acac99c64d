/**
 * The client side of request/reply. Requests are numbered and multiplexed over the process's reply subject. A subject
 * without subscribers is detected by the NATS "no responders" status.
 */
import {
  AnswerLostError,
  type Ask,
  type AskOptions,
  AskTimeoutError,
  type GatherReply,
  MessageTooLargeError,
  NoResponderError,
} from '../bus.js';
import { decodeError } from '../error-record.js';
import type { BusClock, BusTimer, BusTurn } from '../ports.js';
import { splitIntoChunks } from './chunks.js';
import type { Connection } from './connection.js';
import { HomeCache } from './home-cache.js';
import type { IsolationWatch } from './isolation-watch.js';
import { natsLimits } from './limits.js';
import type { Transfer } from './paced-link.js';
import type { PacedSender } from './paced-sender.js';
import { packMessages, TurnBatches } from './turn-batches.js';
import { type AnswerRecord, toAgentAskRecord, toAskRecord, encodeAsks } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

/** A pending request. It waits for the end of the event-loop turn, is numbered and sent, and then waits for replies. */
interface PendingRequest {
  readonly subject: string;
  readonly ask: Ask;
  readonly sinceMs: number;
  /** Receives a reply. Returns true if no more replies are expected. */
  readonly onReply: (reply: GatherReply) => boolean;
  timer: BusTimer | undefined;
  /** The home subject to which the request was sent, if it was not sent to the shard's subject. */
  home: string | undefined;
  number: number;
  /** Whether the request or its reply is a paced transfer. */
  isPaced: boolean;
  upload: Transfer | undefined;
  isDone: boolean;
}

export interface RequesterDependencies {
  readonly connection: Connection;
  readonly subjects: WireSubjects;
  readonly paced: PacedSender;
  readonly clock: BusClock;
  readonly turn: BusTurn;
  readonly nextTransferId: () => string;
  /** Ensures that there is a subscription to the reply pattern. */
  readonly subscribeToReplies: (pattern: string) => void;
  readonly pacesRequests?: boolean | undefined;
  readonly isolation?: IsolationWatch | undefined;
}

export class Requester {
  readonly #sent = new Map<number, PendingRequest>();
  readonly #batches: TurnBatches<PendingRequest>;
  readonly #homes = new HomeCache();
  #lastNumber = 0;
  #pendingCount = 0;
  #connections = 0;
  #replyPieces = 0;

  constructor(private readonly dependencies: RequesterDependencies) {
    this.#batches = new TurnBatches(dependencies.turn, natsLimits.batchMax, (subject, batch) =>
      this.#flush(subject, batch),
    );
    dependencies.connection.onConnection((isConnected) => {
      if (isConnected) this.#connections++;
      else this.#failAll('the connection to NATS was lost');
    });
    dependencies.connection.onPublishDenied((wire) => this.#handleDenied(wire));
  }

  /** The number of requests that are waiting for a reply. */
  get pendingCount(): number {
    return this.#pendingCount;
  }

  ask(subject: string, ask: Ask, { waitMs = ask.budgetMs }: AskOptions = {}): Promise<unknown> {
    const reason = this.#unavailableReason();
    if (reason) return Promise.reject(new NoResponderError(reason));
    return new Promise((resolve, reject) => {
      const onReply = (reply: GatherReply) => {
        if (reply.kind === 'answer') resolve(reply.answer);
        else reject(reply.error);
        return true;
      };
      this.#enqueue(subject, ask, Math.min(waitMs, ask.budgetMs), onReply);
    });
  }

  /**
   * Calls `onAnswer` for each reply from another process. Resolves after `expect` replies, or when no more can arrive.
   */
  gather(subject: string, ask: Ask, expect: number, onAnswer: (reply: GatherReply) => void): Promise<void> {
    if (expect <= 0 || this.#unavailableReason()) return Promise.resolve();
    return new Promise((resolve) => {
      let left = expect;
      this.#enqueue(subject, ask, ask.budgetMs, (reply) => {
        const isEnd =
          reply.kind === 'refusal' &&
          (reply.error instanceof NoResponderError || reply.error instanceof AskTimeoutError);
        if (!isEnd) onAnswer(reply);
        const isDone = isEnd || --left === 0;
        if (isDone) resolve();
        return isDone;
      });
    });
  }

  /** Handles a batch of replies. Throws MalformedMessageError. */
  handleReplies(records: readonly AnswerRecord[], home: unknown): void {
    this.dependencies.isolation?.recordReply();
    for (const [number, isRejection, value] of records) {
      const request = this.#sent.get(number);
      if (!request) continue;
      const reply: GatherReply = isRejection ? rejection(decodeError(value)) : { kind: 'answer', answer: value };
      if (!isRedirectable(reply)) this.#homes.record(request.subject, home);
      this.#deliver(request, reply);
    }
  }

  /** Handles a piece of a paced reply. `records` is the reply, once it is complete. */
  handleReplyPiece(number: number, records: readonly AnswerRecord[] = []): void {
    this.#replyPieces++;
    const request = this.#sent.get(number);
    if (request) request.isPaced = true;
    this.handleReplies(
      records.map(([, ...outcome]) => [number, ...outcome]),
      undefined,
    );
  }

  /**
   * Handles a "no responders" status. The last token of the reply subject, `<first>-<count>`, identifies the affected
   * requests.
   */
  handleNoResponders(wire: string): void {
    this.dependencies.isolation?.recordFailure();
    const token = wire.slice(wire.lastIndexOf('.') + 1);
    const [first = 0, count = 0] = token.split('-').map(Number);
    for (let number = first; number < first + Math.min(count, natsLimits.batchMax); number++) {
      const request = this.#sent.get(number);
      if (request) this.#deliver(request, rejection(new NoResponderError(`no responder for ${request.subject}`)));
    }
  }

  close(): void {
    this.#failAll('the bus was closed');
  }

  #unavailableReason(): string | undefined {
    if (!this.dependencies.connection.isConnected) return 'NATS is unavailable';
    return this.#pendingCount >= natsLimits.pendingAsksMax ? 'too many requests are in flight' : undefined;
  }

  #enqueue(subject: string, ask: Ask, waitMs: number, onReply: (reply: GatherReply) => boolean): void {
    const { clock, subscribeToReplies, subjects } = this.dependencies;
    subscribeToReplies(subjects.replyPattern(subject));
    const sinceMs = clock.monotonic();
    const home = this.#homes.get(subject);
    const request: PendingRequest = {
      subject,
      ask,
      sinceMs,
      onReply,
      timer: undefined,
      home,
      number: 0,
      isPaced: false,
      upload: undefined,
      isDone: false,
    };
    if (subjects.role === 'agent') this.#expireWithoutProgress(request, waitMs);
    else request.timer = clock.after(waitMs, () => this.#expire(request));
    this.#pendingCount++;
    this.#batches.add(home ?? subject, request);
  }

  #expire(request: PendingRequest): void {
    const { subject, ask } = request;
    this.#homes.delete(subject);
    this.dependencies.isolation?.recordFailure();
    // The node may have moved to a host that ignores paced transfers.
    if (request.upload) this.dependencies.paced.setSession(request.upload.wire, undefined);
    this.#deliver(request, rejection(new AskTimeoutError(`${ask.method} request to ${ask.address} timed out`)));
  }

  /**
   * An agent's request does not expire while its reply may be queued on the link, or while it is one of the paced
   * transfers and these advance. Other traffic does not extend it, so a dead host is still noticed.
   */
  #expireWithoutProgress(request: PendingRequest, waitMs: number): void {
    const { clock, connection, paced } = this.dependencies;
    const progress = () => this.#replyPieces + paced.ackedPieces;
    const before = progress();
    const hasProgressed = () => request.isPaced && progress() !== before;
    const check = async () => {
      if (!hasProgressed()) await connection.waitForQueuedData();
      if (request.isDone) return;
      if (hasProgressed()) this.#expireWithoutProgress(request, waitMs);
      else this.#expire(request);
    };
    request.timer = clock.after(waitMs, () => void check());
  }

  #flush(destination: string, batch: readonly PendingRequest[]): void {
    const nowMs = this.dependencies.clock.monotonic();
    const requests = batch.filter(({ isDone }) => !isDone);
    for (const request of requests) {
      request.number = ++this.#lastNumber;
      this.#sent.set(request.number, request);
    }
    const isHome = batch[0]?.home !== undefined;
    const { connection, subjects, paced, pacesRequests = false } = this.dependencies;
    const session = subjects.role === 'agent' ? `${subjects.instanceId}.${this.#connections}` : undefined;
    const isPaced = (session !== undefined || pacesRequests) && paced.shouldPace(subjects.toWire(destination));
    const toRecord = subjects.role === 'agent' ? toAgentAskRecord : toAskRecord;
    const encode = (some: readonly PendingRequest[]) =>
      encodeAsks(
        some.map(({ number, ask, sinceMs }) => toRecord(number, ask, ask.budgetMs - (nowMs - sinceMs))),
        isHome ? some.map(({ subject }) => subject) : undefined,
        session,
      );
    const bytesMax = isPaced ? natsLimits.unpacedBytesMax : connection.payloadBytesMax;
    for (const { items, bytes } of packMessages(requests, bytesMax, encode))
      this.#send(destination, items, bytes, isPaced && bytes.length > bytesMax);
  }

  #send(subject: string, requests: readonly PendingRequest[], message: Buffer, isPaced: boolean): void {
    const { connection, subjects, nextTransferId } = this.dependencies;
    const reply = `${subjects.replyBase(subject)}.${requests[0]!.number}-${requests.length}`;
    try {
      if (isPaced) return this.#upload(requests[0]!, message, reply);
      const pieces = splitIntoChunks(message, connection.payloadBytesMax, nextTransferId);
      if (pieces.length > 1 && subject.startsWith('queue.'))
        throw new MessageTooLargeError(
          `the request is too large for ${subject}: a queue subject cannot receive chunked messages`,
        );
      const isSent = pieces.every((piece) => connection.publish(subjects.toWire(subject), piece, reply));
      if (!isSent) this.#fail(requests, new NoResponderError('NATS is unavailable or too slow'));
    } catch (error) {
      this.#fail(requests, error as Error);
    }
  }

  /** Throws MessageTooLargeError or NoResponderError. */
  #upload(request: PendingRequest, message: Buffer, reply: string): void {
    const { paced, subjects } = this.dependencies;
    request.isPaced = true;
    request.upload = paced.send(subjects.toWire(request.subject), message, { reply });
    if (!request.upload) throw new NoResponderError('NATS is unavailable or too slow');
  }

  #deliver(request: PendingRequest, reply: GatherReply): void {
    if (request.isDone || (request.home !== undefined && isRedirectable(reply) && this.#resendToShard(request))) return;
    if (!request.onReply(reply)) return;
    request.isDone = true;
    request.timer?.cancel();
    if (request.upload) this.dependencies.paced.cancel(request.upload);
    this.#sent.delete(request.number);
    this.#pendingCount--;
  }

  /**
   * Resends a request to the shard's subject, which reaches the current owner, because the cached host no longer serves
   * the shard and did not execute the request. Returns false if NATS is disconnected.
   */
  #resendToShard(request: PendingRequest): boolean {
    this.#homes.delete(request.subject);
    request.home = undefined;
    this.#sent.delete(request.number);
    if (!this.dependencies.connection.isConnected) return false;
    this.#batches.add(request.subject, request);
    return true;
  }

  #fail(requests: Iterable<PendingRequest>, error: Error): void {
    for (const request of requests) this.#deliver(request, rejection(error));
  }

  /** Fails all sent requests with AnswerLostError. They may have been executed, so callers retry with the same id. */
  #failAll(reason: string): void {
    this.#fail([...this.#sent.values()], new AnswerLostError(reason));
  }

  #handleDenied(wire: string): void {
    const subject = this.dependencies.subjects.fromWire(wire);
    const refused = [...this.#sent.values()].filter(({ home, subject: own }) => (home ?? own) === subject);
    this.#fail(refused, new NoResponderError(`NATS does not allow this process to publish on ${wire}`));
  }
}

/** Whether the receiver did not execute the request, so that it can be sent elsewhere. */
function isRedirectable(reply: GatherReply): boolean {
  return (
    reply.kind === 'refusal' && reply.error instanceof NoResponderError && !(reply.error instanceof AnswerLostError)
  );
}

const rejection = (error: Error): GatherReply => ({ kind: 'refusal', error });
