/** Carries trace context in requests, change events and pod messages, and records a span for each traced request. */
import type { Ask, AskHandler, AskOptions, Bus, EventHandler, Subscription } from '../../bus/bus.js';
import { ForwardingBus } from '../../bus/forwarding-bus.js';
import type { Award } from '../../schemas/messages/auction.js';
import type { ChangesMessage, RoutedMessage } from '../../schemas/messages/changes.js';
import {
  formatTraceParent,
  parseTraceParent,
  type SpanContext,
  type TraceParents,
} from '../../schemas/messages/traces.js';
import { keyOf, type Pod } from '../../schemas/meta/object.js';
import { attributesOf, endAfter, type Span, type Tracer } from './tracer.js';

interface PodsMessage {
  readonly changed?: { readonly pods: readonly Pod[] };
  readonly desired?: { readonly pods: readonly Pod[] };
}

const toTraceParents = (spans: readonly (readonly [string, SpanContext])[]): TraceParents =>
  Object.fromEntries(spans.map(([address, span]) => [address, formatTraceParent(span)]));

/** An award does not change its pod. It is remembered apart, as the cause of the pod's binding. */
const awardOf = (pod: string): string => `award:${pod}`;

const carriesChanges = (subject: string): boolean => subject.startsWith('changes.') || subject.startsWith('routed.');

export class TracingBus extends ForwardingBus {
  constructor(
    bus: Bus,
    private readonly tracer: Tracer,
  ) {
    super(bus);
  }

  override ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    const { address, method } = ask;
    if (method === 'award' && address.startsWith('bidder/')) return this.#award(subject, ask, options);
    const parent = this.#parentOf(ask);
    return this.bus.ask(subject, parent ? { ...ask, traceParents: toTraceParents([[address, parent]]) } : ask, options);
  }

  #parentOf({ address, method }: Ask): SpanContext | undefined {
    // The scheduler and the Event recorder work in batches, whose active span would be that of an arbitrary item.
    if (/^(events|bidder|auctioneer|node-link)\//.test(address)) return undefined;
    return (method === 'bind' ? this.tracer.causeOf(awardOf(address)) : undefined) ?? this.tracer.active;
  }

  /** One award binds many pods, and each continues its own trace. */
  #award(subject: string, ask: Ask, options: AskOptions | undefined): Promise<unknown> {
    const spans = (ask.message as Award).pods.flatMap(({ key, node }) => {
      const address = `pods/${key}`;
      const cause = this.tracer.causeOf(address);
      const attributes = { ...attributesOf(address), 'k8s.node.name': node };
      return cause
        ? [[address, this.tracer.start(cause, { name: 'auctioneer award', kind: 'client', attributes })] as const]
        : [];
    });
    if (spans.length === 0) return this.bus.ask(subject, ask, options);
    const traced = { ...ask, traceParents: toTraceParents(spans) };
    return endAfter(
      spans.map(([, span]) => span),
      () => this.bus.ask(subject, traced, options),
    );
  }

  override serve(subject: string, handler: AskHandler): Subscription {
    // Only requests to actors are traced. An agent's request cannot add a cause.
    if (!subject.startsWith('ask.'))
      return this.bus.serve(subject, (ask) => this.tracer.within(undefined, () => handler(ask)));
    return this.bus.serve(subject, (ask) => this.#handle(ask, handler));
  }

  #handle(ask: Ask, handler: AskHandler): Promise<unknown> {
    const { tracer } = this;
    const isWrite = ask.method !== 'read';
    const spans: Span[] = [];
    for (const [address, value] of Object.entries(ask.traceParents ?? {})) {
      const parent = parseTraceParent(value);
      if (!parent) continue;
      const name = `${ask.address.slice(0, ask.address.indexOf('/'))} ${ask.method}`;
      const span = tracer.start(parent, { name, kind: 'server', attributes: attributesOf(address) });
      if (isWrite) tracer.setCause(address === ask.address ? address : awardOf(address), span);
      spans.push(span);
    }
    if (spans.length === 0 && isWrite) tracer.setCause(ask.address, undefined);
    // Actors handle batches and start background work, none of which belongs to this request's trace.
    const run = () => tracer.within(undefined, () => handler(ask));
    return spans.length === 0 ? run() : endAfter(spans, run);
  }

  override publish(subject: string, message: unknown, smaller?: () => unknown): void {
    const spans = carriesChanges(subject)
      ? this.#causesOf(message as ChangesMessage)
      : subject.startsWith('down.')
        ? this.#sendPods(message as PodsMessage)
        : [];
    const traced = spans.length > 0 ? { ...(message as object), traceParents: toTraceParents(spans) } : message;
    this.tracer.within(undefined, () => this.bus.publish(subject, traced, smaller));
  }

  #causesOf({ type, entries }: ChangesMessage): [string, SpanContext][] {
    return entries.flatMap(({ key }): [string, SpanContext][] => {
      const cause = this.tracer.causeOf(`${type}/${key}`);
      return cause ? [[`${type}/${key}`, cause]] : [];
    });
  }

  #sendPods({ changed, desired }: PodsMessage): [string, SpanContext][] {
    return ((changed ?? desired)?.pods ?? []).flatMap(({ metadata, spec }): [string, SpanContext][] => {
      const address = `pods/${keyOf(metadata.namespace, metadata.name)}`;
      const cause = this.tracer.causeOf(address);
      if (!cause) return [];
      const attributes = { ...attributesOf(address), 'k8s.node.name': spec.nodeName };
      const span = this.tracer.start(cause, { name: 'node-link send', attributes });
      span.end();
      return [[address, span]];
    });
  }

  override subscribe(subject: string, handler: EventHandler): Subscription {
    if (!carriesChanges(subject)) return this.bus.subscribe(subject, handler);
    return this.bus.subscribe(subject, (message, from) => {
      const { type, entries, traceParents } = message as RoutedMessage;
      for (const { key } of entries) this.#noteChange(`${type}/${key}`, traceParents);
      handler(message, from);
    });
  }

  #noteChange(address: string, traceParents: TraceParents | undefined): void {
    this.tracer.setCause(address, parseTraceParent(traceParents?.[address]));
  }
}
