/** Receives events from other processes. Local listeners share one NATS subscription per subject or pattern. */
import type { Subscription } from '../bus.js';
import type { LocalEvents } from '../local-events.js';
import type { WireSubscription } from './connection.js';
import type { Receiver } from './receiver.js';
import { kinds } from './wire.js';
import type { WireSubjects } from './wire-subjects.js';

export class WireEvents {
  readonly #subscriptions = new Map<string, { listeners: number; readonly subscription: WireSubscription }>();

  constructor(
    private readonly receiver: Receiver,
    private readonly subjects: WireSubjects,
    private readonly listeners: LocalEvents,
  ) {}

  subscribe(subject: string): Subscription {
    const subscribed = this.#subscriptions.get(subject) ?? this.#subscribe(subject);
    subscribed.listeners++;
    let isUnsubscribed = false;
    return {
      unsubscribe: () => {
        if (isUnsubscribed) return;
        isUnsubscribed = true;
        if (--subscribed.listeners > 0) return;
        this.#subscriptions.delete(subject);
        subscribed.subscription.unsubscribe();
      },
      isRefused: () => subscribed.subscription.isRefused?.() ?? false,
    };
  }

  #subscribe(subject: string): { listeners: number; readonly subscription: WireSubscription } {
    const subscription = this.receiver.subscribe(this.subjects.toWire(subject), ({ kind, fields }, wire) => {
      if (kind === kinds.event) this.listeners.deliver(subject, fields[0], this.subjects.fromWire(wire));
    });
    const subscribed = { listeners: 0, subscription };
    this.#subscriptions.set(subject, subscribed);
    return subscribed;
  }
}
