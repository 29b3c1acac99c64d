/**
 * Gives a node agent in another process access to an in-process bus, through a Link. The agent's side is LinkedBus, and
 * the bus's side is `relayBus`. Agents neither gather nor open streams, so these stay within the agent's process.
 */
import type { Ask, AskHandler, Bus, EventHandler, Subscription } from '../bus.js';
import { NoResponderError } from '../bus.js';
import { MemoryBus } from '../memory-bus.js';
import { createStreamPair } from '../memory-stream.js';
import type { BusStream } from '../stream.js';
import type { Link } from './link.js';
import type { LinkStreams } from './link-streams.js';

type Registration = readonly [id: number, kind: 'asks' | 'events' | 'streams', subject: string];
type StreamHandler = (open: unknown, stream: BusStream) => void;

export class LinkedBus extends MemoryBus {
  readonly #handlers = new Map<number, AskHandler | EventHandler | StreamHandler>();
  #lastId = 0;

  constructor(
    private readonly link: Link,
    streams: LinkStreams,
  ) {
    super();
    link.handle('bus-ask', ([id, ask]: [number, Ask]) => this.#handlerOf<AskHandler>(id)(ask));
    link.handle('bus-event', ([id, message, subject]: [number, unknown, string]) =>
      this.#handlerOf<EventHandler>(id)(message, subject),
    );
    streams.handle('bus', ([id, open]: [number, unknown]) => {
      const [near, far] = createStreamPair();
      this.#handlerOf<StreamHandler>(id)(open, far);
      return near;
    });
  }

  override ask(subject: string, ask: Ask): Promise<unknown> {
    return this.link.call('bus-ask', [subject, ask]);
  }

  override publish(subject: string, message: unknown): void {
    this.link.notify('bus-publish', [subject, message]);
  }

  override serve(subject: string, handler: AskHandler): Subscription {
    return this.#register('asks', subject, handler);
  }

  override subscribe(subject: string, handler: EventHandler): Subscription {
    return this.#register('events', subject, handler);
  }

  override serveStreams(subject: string, handler: StreamHandler): Subscription {
    return this.#register('streams', subject, handler);
  }

  #register(kind: Registration[1], subject: string, handler: AskHandler | EventHandler | StreamHandler): Subscription {
    const id = ++this.#lastId;
    this.#handlers.set(id, handler);
    this.link.notify('bus-register', [id, kind, subject] satisfies Registration);
    const forget = () => void this.#handlers.delete(id);
    return {
      unsubscribe: () => {
        // The bus has already accepted the streams that are on their way, so they still need the handler.
        if (kind !== 'streams') forget();
        this.link.call('bus-unregister', id).then(forget, forget);
      },
    };
  }

  #handlerOf<Handler>(id: number): Handler {
    const handler = this.#handlers.get(id);
    if (!handler) throw new NoResponderError('the handler has been removed');
    return handler as Handler;
  }
}

/** The peer's handlers and subscriptions are removed when the link closes. */
export function relayBus(bus: Bus, link: Link, streams: LinkStreams): void {
  const subscriptions = new Map<number, Subscription>();
  const register = ([id, kind, subject]: Registration): Subscription => {
    if (kind === 'asks') return bus.serve(subject, (ask) => link.call('bus-ask', [id, ask]));
    if (kind === 'events') return bus.subscribe(subject, (message, at) => link.notify('bus-event', [id, message, at]));
    return bus.serveStreams(subject, (open, stream) => streams.connect(stream, 'bus', [id, open]));
  };
  link.handle('bus-ask', ([subject, ask]: [string, Ask]) => bus.ask(subject, ask));
  link.handle('bus-publish', ([subject, message]: [string, unknown]) => bus.publish(subject, message));
  link.handle('bus-register', (wanted: Registration) => void subscriptions.set(wanted[0], register(wanted)));
  link.handle('bus-unregister', (id: number) => {
    subscriptions.get(id)?.unsubscribe();
    subscriptions.delete(id);
  });
  void link.closed.then(() => {
    for (const subscription of subscriptions.values()) subscription.unsubscribe();
  });
}
