/** API clients that write in the name of a control-plane component or an actor. */
import 'reflect-metadata';
import { inject, injectable } from 'tsyringe';
import { ActorResourceClient } from '../../runtime/writes/actor-resource-client.js';
import type { RevisionsSeen } from '../../runtime/writes/object-asks.js';
import type { Originator, ResourceClient } from '../../runtime/writes/resource-client.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { WiringPorts } from './wiring-ports.js';
import { systemOriginator } from './system-originator.js';
import { PORTS } from './wiring-ports.js';

@injectable()
export class ComponentClients {
  readonly #clients = new Map<string, ResourceClient>();

  constructor(
    @inject(PORTS) private readonly ports: WiringPorts,
    @inject(ActorResourceClient) private readonly unaudited: ActorResourceClient,
    @inject(KindCatalog) private readonly kinds: KindCatalog,
  ) {}

  /** Returns a client that writes as a control-plane component, and records the revisions of its writes in `seen`. */
  clientFor(component: string, seen?: RevisionsSeen): ResourceClient {
    if (seen) return this.clientOf(systemOriginator(component), seen);
    let client = this.#clients.get(component);
    if (!client) this.#clients.set(component, (client = this.clientOf(systemOriginator(component))));
    return client;
  }

  /** The client's writes appear in the audit log, if there is one. */
  clientOf(originator: Originator, seen?: RevisionsSeen): ResourceClient {
    return this.#audited(originator, (other) => this.unaudited.as(other, seen));
  }

  /** Skips admission, so that no stored webhook, policy or quota can hold up a migration. */
  clientForMigrations(): ResourceClient {
    return this.#audited(systemOriginator('gateway'), (other) => this.unaudited.as(other).withoutAdmission());
  }

  #audited(originator: Originator, create: (originator: Originator) => ResourceClient): ResourceClient {
    return this.ports.auditedClient?.(originator, create, this.kinds) ?? create(originator);
  }
}
