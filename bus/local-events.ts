/** Publish/subscribe within one process. Handlers run synchronously, on the publisher's stack. */
import type { EventHandler, Subscription } from './bus.js';
import { isPattern, matchesSubject } from './subject-pattern.js';

export class LocalEvents {
  readonly #exact = new Map<string, Set<EventHandler>>();
  readonly #patterns = new Map<string, Set<EventHandler>>();

  publish(subject: string, message: unknown): void {
    for (const handler of this.#exact.get(subject) ?? []) handler(message, subject);
    for (const [pattern, handlers] of this.#patterns) {
      if (matchesSubject(pattern, subject)) for (const handler of handlers) handler(message, subject);
    }
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    const registry = isPattern(subject) ? this.#patterns : this.#exact;
    // Wrap the handler, so that subscribing the same function twice creates two subscriptions.
    const own: EventHandler = (message, at) => handler(message, at);
    const handlers = registry.get(subject) ?? new Set();
    registry.set(subject, handlers.add(own));
    return {
      unsubscribe: () => {
        handlers.delete(own);
        if (handlers.size === 0 && registry.get(subject) === handlers) registry.delete(subject);
      },
    };
  }

  /** Delivers only to the subscribers that used exactly this subject or pattern. */
  deliver(subscribed: string, message: unknown, subject: string): void {
    const registry = isPattern(subscribed) ? this.#patterns : this.#exact;
    for (const handler of registry.get(subscribed) ?? []) handler(message, subject);
  }
}
