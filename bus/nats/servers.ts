/**
 * Exposes this process's request handlers to other processes. Each subject has one NATS subscription, which stays in
 * place when its handler is replaced.
 */
import { type AskHandler, NotServedHereError, type Subscription } from '../bus.js';
import type { Responder } from './responder.js';
import type { WireSubscription } from './connection.js';
import type { Receiver } from './receiver.js';
import { kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

interface Served {
  handlers: readonly AskHandler[];
  readonly subscription: WireSubscription;
}

export class WireServers {
  readonly #served = new Map<string, Served>();

  constructor(
    private readonly receiver: Receiver,
    private readonly subjects: WireSubjects,
    private readonly responder: Responder,
  ) {}

  /** Registers the subject's handler, replacing any previous one. */
  serve(subject: string, handler: AskHandler, queue?: string): Subscription {
    const served = this.#served.get(subject) ?? this.#subscribe(subject, queue);
    served.handlers = [handler];
    return { unsubscribe: () => this.#removeHandler(subject, served, handler) };
  }

  /** Adds a handler to the subject. Every handler replies to each request. */
  serveGather(subject: string, handler: AskHandler): Subscription {
    const served = this.#served.get(subject) ?? this.#subscribe(subject);
    const own: AskHandler = (ask) => handler(ask);
    served.handlers = [...served.handlers, own];
    return {
      unsubscribe: () => this.#removeHandler(subject, served, own),
      isRefused: () => served.subscription.isRefused?.() ?? false,
    };
  }

  /** Serves this process's home subject, on which each request in a batch names its own shard subject. */
  serveHome(home: string, handlerOf: (subject: string) => AskHandler): void {
    this.receiver.subscribe(this.subjects.toWire(home), ({ kind, fields: [records, of] }, wire, reply, elapsedMs) => {
      if (kind !== kinds.asks) return;
      const subjects = Array.isArray(of) ? (of as unknown[]) : [];
      this.responder.handleRequests((index) => handlerOf(String(subjects[index])), records, wire, reply, elapsedMs);
    });
  }

  #subscribe(subject: string, queue?: string): Served {
    const subscription = this.receiver.subscribe(
      this.subjects.toWire(subject),
      ({ kind, fields }, wire, reply, elapsedMs) => {
        if (kind !== kinds.asks) return;
        this.responder.recordSession(wire, reply, fields[2]);
        // Requests that were in flight when the last handler was removed get an error that makes them retry.
        const handlers = served.handlers.length > 0 ? served.handlers : [notServedHandler(subject)];
        for (const handler of handlers) this.responder.handleRequests(() => handler, fields[0], wire, reply, elapsedMs);
      },
      queue ? { queue } : {},
    );
    const served: Served = { handlers: [], subscription };
    this.#served.set(subject, served);
    return served;
  }

  #removeHandler(subject: string, served: Served, handler: AskHandler): void {
    if (!served.handlers.includes(handler)) return;
    served.handlers = served.handlers.filter((other) => other !== handler);
    if (served.handlers.length > 0) return;
    this.#served.delete(subject);
    served.subscription.drain();
  }
}

export const notServedHandler =
  (subject: string): AskHandler =>
  () =>
    Promise.reject(new NotServedHereError(`no responder for ${subject}: the handler was removed`));
