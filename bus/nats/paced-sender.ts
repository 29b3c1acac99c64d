/**
 * Sends large messages across a node's link in small, acknowledged pieces, so that other traffic can pass between them.
 * It does so only after the peer has announced that it accepts them: an agent in each request, a host in each reply.
 */
import { createHash } from 'node:crypto';
import { MessageTooLargeError } from '../bus.js';
import { MalformedMessageError } from '../codec.js';
import type { BusClock } from '../ports.js';
import type { Connection } from './connection.js';
import { natsLimits } from './limits.js';
import { PacedLink, type Transfer } from './paced-link.js';
import { nodeOf, type WireSubjects } from './wire-subjects.js';
import { splitIntoChunks } from './chunks.js';

export interface PacedSenderDependencies {
  readonly connection: Pick<Connection, 'publish' | 'payloadBytesMax' | 'isConnected' | 'onConnection'>;
  readonly subjects: WireSubjects;
  readonly clock: BusClock;
  readonly nextTransferId: () => string;
  /** Ensures that there is a subscription to the reply pattern, on which acknowledgements arrive. */
  readonly subscribeToReplies: (pattern: string) => void;
}

/** Deleted nodes never announce anything again, so the oldest sessions are dropped. */
const SESSIONS_MAX = 65_536;
/** The size of all waiting messages. Equal ones count once, such as a ConfigMap that goes to every site. */
const WAITING_BYTES_MAX = 128 * 1024 * 1024;
/** The share of one node, so that an agent that acknowledges nothing cannot displace the others. */
const LINK_BYTES_MAX = 2 * natsLimits.messageBytesMax;
const LINK_TRANSFERS_MAX = 1_024;
/** A fast link delivers an event well within this time. */
const BACKLOG_MS = 500;

/** A link that has proved fast is not paced for this long. It may then have become slow, so it is measured again. */
const FAST_MS = 10_000;

export class PacedSender {
  /** Both are keyed by the node's token. A link exists only while it has transfers. */
  readonly #sessions = new Map<string, { readonly id: string; fastUntilMs: number }>();
  readonly #links = new Map<string, PacedLink>();
  /** The waiting messages by digest. */
  readonly #messages = new Map<string, { readonly message: Buffer; transfers: number }>();
  #waitingBytes = 0;
  #lastId = 0;
  #ackedPieces = 0;

  constructor(private readonly dependencies: PacedSenderDependencies) {
    dependencies.connection.onConnection(() => this.clear());
  }

  /** Increases while transfers advance. */
  get ackedPieces(): number {
    return this.#ackedPieces;
  }

  /**
   * Records the session of the peer on the node's link, or undefined if it accepts no paced transfers. An agent starts
   * a new session with each connection. The transfers of the previous one have lost pieces, and are dropped.
   */
  setSession(wire: string, session: string | undefined): void {
    const node = nodeOf(wire);
    if (this.#sessions.get(node)?.id === session) return;
    this.#links.get(node)?.clear();
    this.#sessions.delete(node);
    if (session !== undefined) this.#sessions.set(node, { id: session, fastUntilMs: Number.NEGATIVE_INFINITY });
    if (this.#sessions.size > SESSIONS_MAX) this.#sessions.delete(this.#sessions.keys().next().value!);
  }

  /** Whether the peer on the other side of `wire` accepts paced transfers. */
  accepts(wire: string): boolean {
    return this.#sessions.has(this.dependencies.subjects.linkOf(wire) ?? '');
  }

  /** Whether a large message on `wire` should be paced. */
  shouldPace(wire: string): boolean {
    const { subjects, clock } = this.dependencies;
    const session = this.#sessions.get(subjects.linkOf(wire) ?? '');
    return session !== undefined && clock.monotonic() >= session.fastUntilMs;
  }

  /** Publishes an event. One for an agent is paced if it is large, and waits for earlier ones on its subject. */
  publish(wire: string, message: Buffer): void {
    const { connection, subjects, nextTransferId } = this.dependencies;
    const isPaced =
      subjects.role !== 'agent' &&
      this.accepts(wire) &&
      ((message.length > natsLimits.unpacedBytesMax && this.shouldPace(wire)) || this.#oldestOn(wire) !== undefined);
    if (isPaced) this.send(wire, message, {});
    else
      for (const chunk of splitIntoChunks(message, connection.payloadBytesMax, nextTransferId))
        connection.publish(wire, chunk);
  }

  hasBacklog(wire: string): boolean {
    const oldest = this.#oldestOn(wire);
    return oldest !== undefined && this.dependencies.clock.monotonic() - oldest.sinceMs >= BACKLOG_MS;
  }

  /**
   * Starts the transfer of a request with its `reply` subject, of the reply to `request`, or else of an event. Returns
   * undefined if NATS is unavailable or too much is waiting. Throws MessageTooLargeError.
   */
  send(
    wire: string,
    bytes: Buffer,
    { reply, request = 0 }: { reply?: string; request?: number },
  ): Transfer | undefined {
    const { connection, subjects, clock, subscribeToReplies } = this.dependencies;
    if (bytes.length > natsLimits.messageBytesMax)
      throw new MessageTooLargeError(
        `a message of ${bytes.length} bytes exceeds the bus limit of ${natsLimits.messageBytesMax} bytes`,
      );
    const node = nodeOf(wire);
    if (!connection.isConnected || !this.#hasRoom(node, bytes.length)) return undefined;
    const digest = createHash('sha256').update(bytes).digest().toString('base64url', 0, 18);
    const message = this.#retain(digest, bytes);
    if (!message) return undefined;
    subscribeToReplies(subjects.replyPattern(subjects.fromWire(wire)));
    const transfer: Transfer = {
      id: ++this.#lastId,
      wire,
      message,
      ackTo: subjects.ackSubject(wire),
      digest,
      request,
      reply,
      isEvent: reply === undefined && request === 0,
      sinceMs: clock.monotonic(),
      sentBytes: 0,
    };
    const link = this.#links.get(node) ?? new PacedLink({ connection, clock, onRemoved: (one) => this.#release(one) });
    this.#links.set(node, link);
    link.add(transfer);
    return transfer;
  }

  /** Idempotent. */
  cancel(transfer: Transfer): void {
    this.#links.get(nodeOf(transfer.wire))?.remove(transfer);
  }

  /** `wire` authenticates the node, so an agent affects only its own transfers. Throws MalformedMessageError. */
  handleAck(wire: string, fields: readonly unknown[]): void {
    const [id, end, receivedBytes] = fields as [number, number, number];
    if (![id, end, receivedBytes].every(Number.isSafeInteger))
      throw new MalformedMessageError('malformed acknowledgement');
    const [link, session] = [this.#links.get(nodeOf(wire)), this.#sessions.get(nodeOf(wire))];
    if (!link?.handleAck(id, end, receivedBytes)) return;
    this.#ackedPieces++;
    if (session) session.fastUntilMs = this.dependencies.clock.monotonic() + (link.isFast ? FAST_MS : 0);
  }

  /** Abandons all transfers. */
  clear(): void {
    for (const link of this.#links.values()) link.clear();
  }

  #oldestOn(wire: string): Transfer | undefined {
    if (this.#links.size === 0) return undefined;
    for (const transfer of this.#links.get(nodeOf(wire))?.transfers.values() ?? [])
      if (transfer.wire === wire) return transfer;
    return undefined;
  }

  #hasRoom(node: string, bytes: number): boolean {
    const waiting = [...(this.#links.get(node)?.transfers.values() ?? [])];
    const totalBytes = waiting.reduce((sum, { message }) => sum + message.length, bytes);
    return waiting.length < LINK_TRANSFERS_MAX && totalBytes <= LINK_BYTES_MAX;
  }

  #retain(digest: string, bytes: Buffer): Buffer | undefined {
    let shared = this.#messages.get(digest);
    if (!shared) {
      if (this.#waitingBytes + bytes.length > WAITING_BYTES_MAX) return undefined;
      shared = { message: Buffer.from(bytes), transfers: 0 }; // Copy, because a view would retain the encoder's buffer.
      this.#messages.set(digest, shared);
      this.#waitingBytes += bytes.length;
    }
    shared.transfers++;
    return shared.message;
  }

  #release({ wire, digest, message }: Transfer): void {
    const node = nodeOf(wire);
    if (this.#links.get(node)?.transfers.size === 0) this.#links.delete(node);
    if (--this.#messages.get(digest)!.transfers > 0) return;
    this.#messages.delete(digest);
    this.#waitingBytes -= message.length;
  }
}
