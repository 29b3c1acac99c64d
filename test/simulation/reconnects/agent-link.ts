/** The agents' side of the bus. It can be cut, delays requests as a host's backlog does, and counts what it carries. */
import {
  type Ask,
  AskTimeoutError,
  type Bus,
  type EventHandler,
  NoResponderError,
  type Subscription,
} from '../../../bus/bus.js';
import { ForwardingBus } from '../../../bus/forwarding-bus.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';

export class AgentLink extends ForwardingBus {
  isCut = false;
  losesEvents = false;
  backlogMs = 0;
  /** Requests to register or resume. */
  connects = 0;
  /** How often a pod whose name starts with `steady` was sent to an agent. */
  steadyPodsSent = 0;
  /** The subjects on which a heartbeat was answered. */
  readonly connected = new Set<string>();

  constructor(
    bus: Bus,
    private readonly clock: Clock,
  ) {
    super(bus);
  }

  override async ask(subject: string, ask: Ask): Promise<unknown> {
    if (this.isCut) throw new NoResponderError('the link is cut');
    if (ask.method === 'register' || ask.method === 'resume') this.connects++;
    const waitMs = ask.budgetMs - this.backlogMs;
    if (this.backlogMs > 0) await sleep(this.clock, Math.min(this.backlogMs, ask.budgetMs));
    if (waitMs <= 0) throw new AskTimeoutError(`${ask.method} timed out`);
    const reply = await super.ask(subject, ask, { waitMs });
    if (ask.method === 'heartbeat') this.connected.add(subject);
    return this.#count(reply);
  }

  override subscribe(pattern: string, handler: EventHandler): Subscription {
    return super.subscribe(pattern, (message, subject) => {
      if (!this.isCut && !this.losesEvents) handler(this.#count(message), subject);
    });
  }

  #count(message: unknown): unknown {
    this.steadyPodsSent += JSON.stringify(message ?? null).split('"name":"steady').length - 1;
    return message;
  }
}
