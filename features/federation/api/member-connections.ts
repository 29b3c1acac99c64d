/** The members that are connected to this gateway. A connection lasts only as long as the member's key is valid. */
import type { Socket } from 'node:net';
import type { Subscription } from '../../../bus/bus.js';
import { createPeerBus } from '../../../bus/peer/peer-bus.js';
import { memberConnectedSubject, memberDisplacedSubject, memberTrustSubject } from '../../../bus/subjects.js';
import type { Timer } from '../../../runtime/process/clock.js';
import {
  CLUSTER_PROFILE_TYPE,
  type ClusterProfile,
  profileKeyOf,
} from '../../../schemas/federation/cluster-profile.js';
import { memberLimits } from '../../../schemas/messages/member-link.js';
import type { HubDependencies } from './federation-routes.js';
import { keyOfMember } from './find-member.js';
import { relayMember } from './relay-member.js';

/** How soon a revocation or a new CA takes effect. */
const CHECK_MS = 1_000;
/** A gateway that stays cut off from NATS for this many checks releases its members, so that they try another. */
const CUT_OFF_CHECKS_MAX = 5;

interface MemberConnection {
  readonly id: string;
  readonly key: string;
  /** The resourceVersion of the ClusterProfile that was last found to have the key. */
  checkedVersion?: string;
  sendCa(pem: string): void;
  /** Notifies the agent, if it is still there, and closes. */
  displace(): void;
  readonly close: () => void;
}

export class MemberConnections {
  readonly #connections = new Map<string, MemberConnection>();
  #announcements: Subscription | undefined;
  #timer: Timer | undefined;
  #caPem = '';
  #cutOffChecks = 0;
  #isStopped = false;

  constructor(private readonly deps: HubDependencies) {}

  get isAccepting(): boolean {
    return !this.#isStopped && this.deps.bus.isConnected();
  }

  /** Takes over an authenticated socket, and displaces the member's earlier connection at any gateway. Never rejects. */
  async serve(name: string, key: string, socket: Socket, head: Uint8Array): Promise<void> {
    const { bus: hub, clock, random, logger, caPem } = this.deps;
    const onProblem = (problem: string) => logger.warn({ member: name }, problem);
    const { bus, connection } = createPeerBus('gateway', this.deps, onProblem, memberLimits.incomingBytesMax);
    this.#connections.get(name)?.displace();
    const stopRelay = relayMember(name, bus, hub, () => clock.monotonic());
    const detach = () => {
      stopRelay();
      if (this.#connections.get(name) === own) this.#connections.delete(name);
    };
    const own: MemberConnection = {
      id: random.uuid(),
      key,
      sendCa: (pem) => bus.publish(memberTrustSubject, pem),
      displace: () => {
        detach();
        bus.publish(memberDisplacedSubject, {});
        bus.roundTrip(CHECK_MS).then(own.close, own.close);
      },
      close: () => {
        detach();
        socket.destroy();
      },
    };
    this.#connections.set(name, own);
    this.#announcements ??= hub.subscribe(memberConnectedSubject, (message) => this.#handleAnnouncement(message));
    hub.publish(memberConnectedSubject, { name, id: own.id });
    this.#timer ??= clock.after(CHECK_MS, () => this.#check());
    const running = connection.run(socket, head);
    own.sendCa(caPem());
    await running;
    own.close();
    await bus.close();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#announcements?.unsubscribe();
    for (const connection of this.#connections.values()) connection.close();
  }

  #handleAnnouncement(message: unknown): void {
    const { name, id } = message as { readonly name: string; readonly id: string };
    const connection = this.#connections.get(name);
    if (connection?.id !== id) connection?.displace();
  }

  #check(): void {
    const { bus, caches, clock, caPem } = this.deps;
    this.#cutOffChecks = bus.isConnected() ? 0 : this.#cutOffChecks + 1;
    const [profiles, pem] = [caches.loaded(CLUSTER_PROFILE_TYPE), caPem()];
    for (const [name, connection] of this.#connections) {
      const entry = profiles?.get(profileKeyOf(name));
      const isValid =
        entry &&
        (entry.resourceVersion === connection.checkedVersion ||
          keyOfMember(entry.object as ClusterProfile) === connection.key);
      connection.checkedVersion = entry?.resourceVersion;
      if (!isValid || this.#cutOffChecks >= CUT_OFF_CHECKS_MAX) connection.close();
      else if (pem !== this.#caPem) connection.sendCa(pem);
    }
    this.#caPem = pem;
    this.#timer = this.#connections.size > 0 ? clock.after(CHECK_MS, () => this.#check()) : undefined;
  }
}
