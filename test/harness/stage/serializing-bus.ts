/**
 * A bus decorator that encodes and decodes every message, so that tests on a MemoryBus detect values that would not
 * survive serialization.
 */
import type { Ask, AskHandler, AskOptions, EventHandler, GatherReply, Subscription } from '../../../bus/bus.js';
import { decode, encode } from '../../../bus/codec.js';
import { decodeError, encodeError } from '../../../bus/error-record.js';
import { ForwardingBus } from '../../../bus/forwarding-bus.js';
import type { BusStream } from '../../../bus/stream.js';

export class SerializingBus extends ForwardingBus {
  override ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    return this.bus.ask(subject, reencode(ask), options);
  }

  override serve(subject: string, handler: AskHandler): Subscription {
    return this.bus.serve(subject, reencodeReplies(handler));
  }

  override serveQueue(subject: string, handler: AskHandler): Subscription {
    return this.bus.serveQueue(subject, reencodeReplies(handler));
  }

  override gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    return this.bus.gather(subject, reencode(ask), expect);
  }

  override serveGather(subject: string, handler: AskHandler): Subscription {
    return this.bus.serveGather(subject, reencodeReplies(handler));
  }

  override publish(subject: string, message: unknown, smaller?: () => unknown): void {
    this.bus.publish(subject, reencode(message), smaller && (() => reencode(smaller())));
  }

  override subscribe(subject: string, handler: EventHandler): Subscription {
    return this.bus.subscribe(subject, (message, at) => handler(reencode(message), at));
  }

  override openStream(subject: string, open: unknown): Promise<BusStream> {
    return this.bus.openStream(subject, reencode(open));
  }
}

const reencode = <T>(value: T): T => decode(encode(value)) as T;

const reencodeReplies =
  (handler: AskHandler): AskHandler =>
  (ask) =>
    new Promise<unknown>((resolve) => resolve(handler(ask))).then(reencode, (error: unknown) => {
      throw decodeError(reencode(encodeError(error)));
    });
