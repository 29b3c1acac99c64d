/** A base class for bus decorators. It delegates every call to another bus; subclasses override what they change. */
import type { Ask, AskHandler, AskOptions, Bus, BusTraffic, EventHandler, GatherReply, Subscription } from './bus.js';
import type { BusStream } from './stream.js';

export class ForwardingBus implements Bus {
  constructor(protected readonly bus: Bus) {}

  ask(subject: string, ask: Ask, options?: AskOptions): Promise<unknown> {
    return this.bus.ask(subject, ask, options);
  }

  serve(subject: string, handler: AskHandler): Subscription {
    return this.bus.serve(subject, handler);
  }

  serveQueue(subject: string, handler: AskHandler): Subscription {
    return this.bus.serveQueue(subject, handler);
  }

  gather(subject: string, ask: Ask, expect: number): Promise<readonly GatherReply[]> {
    return this.bus.gather(subject, ask, expect);
  }

  serveGather(subject: string, handler: AskHandler): Subscription {
    return this.bus.serveGather(subject, handler);
  }

  publish(subject: string, message: unknown, smaller?: () => unknown): void {
    this.bus.publish(subject, message, smaller);
  }

  hasBacklog(subject: string): boolean {
    return this.bus.hasBacklog?.(subject) ?? false;
  }

  subscribe(subject: string, handler: EventHandler): Subscription {
    return this.bus.subscribe(subject, handler);
  }

  openStream(subject: string, open: unknown): Promise<BusStream> {
    return this.bus.openStream(subject, open);
  }

  serveStreams(subject: string, handler: (open: unknown, stream: BusStream) => void): Subscription {
    return this.bus.serveStreams(subject, handler);
  }

  isConnected(): boolean {
    return this.bus.isConnected();
  }

  onConnection(listener: (isConnected: boolean) => void): Subscription {
    return this.bus.onConnection(listener);
  }

  onGap(listener: () => void): Subscription {
    return this.bus.onGap(listener);
  }

  traffic(): BusTraffic | undefined {
    return this.bus.traffic?.();
  }

  roundTrip(budgetMs: number): Promise<void> {
    return this.bus.roundTrip(budgetMs);
  }
}
