/**
 * Relays faults from a host to gateways. NATS does not let a gateway answer a host's request, so the host publishes an
 * event and each gateway answers with a request of its own.
 */
import type { Ask, Bus, Subscription } from '../../bus/bus.js';
import { apiChaosHostSubject, chaosGatewaysSubject } from '../../bus/subjects.js';
import type { GatewayRelay } from '../../schemas/messages/chaos.js';
import type { ProcessPorts } from './process-ports.js';

interface RelayEvent extends GatewayRelay {
  readonly id: string;
  readonly host: string;
}

/** How long to collect answers, since the number of gateways is unknown. */
const listenMs = 1_000;

export class GatewayRelayer {
  readonly #listeners = new Map<string, (answer: unknown) => void>();

  constructor(
    private readonly bus: Bus,
    private readonly host: string,
    private readonly ports: Pick<ProcessPorts, 'clock' | 'random'>,
  ) {}

  /** Resolves with the gateways' answers: at once if the named gateway has answered. */
  relay({ name, method, message }: GatewayRelay): Promise<unknown[]> {
    const id = this.ports.random.uuid();
    const answers: unknown[] = [];
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel();
        this.#listeners.delete(id);
        resolve(answers);
      };
      const timer = this.ports.clock.after(listenMs, finish);
      this.#listeners.set(id, (answer) => {
        answers.push(answer);
        if (name !== undefined) finish();
      });
      const event: RelayEvent = { id, host: this.host, method, message, ...(name !== undefined && { name }) };
      this.bus.publish(chaosGatewaysSubject, event);
    });
  }

  handleAnswer(message: unknown): null {
    const { id, answer } = message as { id: string; answer: unknown };
    this.#listeners.get(id)?.(answer);
    return null;
  }
}

/** The gateway's side. If `handle` rejects, the gateway does not answer. */
export function answerRelays(
  bus: Bus,
  gateway: string,
  handle: (request: Pick<Ask, 'method' | 'message'>) => Promise<unknown>,
): Subscription {
  return bus.subscribe(chaosGatewaysSubject, (received) => {
    const event = received as RelayEvent;
    if (event.name !== undefined && event.name !== gateway) return;
    const ask = { id: '', address: 'hosts', method: 'gatewayAnswer', budgetMs: listenMs, from: 'system' } as const;
    handle(event)
      .then((answer) => bus.ask(apiChaosHostSubject(event.host), { ...ask, message: { id: event.id, answer } }))
      .catch(() => {});
  });
}
