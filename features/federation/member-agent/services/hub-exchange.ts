/** Brings the hub's record of this member, and this member's copy of its peers, up to date. */
import { SubscribedFeed } from '../../../../node-agent/feeds/subscribed-feed.js';
import type { MemberServices } from '../../../../schemas/multicluster/multicluster-service.js';
import { digestOfWork } from '../../../../schemas/messages/member-link.js';
import {
  peerFeed,
  type ServiceLinkState,
  type ServiceScope,
  type ServiceSync,
  type ServiceSyncReply,
} from '../../../../schemas/messages/member-services.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { KnownPeers } from './known-peers.js';

/** Stands for a hub at which no member has used Services. */
const NOTHING: ServiceLinkState = { record: '', scope: '', position: '' };

export interface HubExchangeDependencies {
  readonly send: (message: ServiceSync) => Promise<ServiceSyncReply>;
  readonly peers: KnownPeers;
  /** Must list all exports, because the hub takes a missing one as deleted. */
  readonly record: () => MemberServices;
  readonly scope: () => Promise<ServiceScope>;
  /** The hub has stored this record. */
  readonly onStored: (record: MemberServices) => void;
}

const digested = <T>(value: T) => ({ value, digest: digestOfWork(JSON.stringify(value)) });

export class HubExchange {
  readonly #feed = new SubscribedFeed(peerFeed);
  /** Undefined until the hub has answered. */
  #hub: ServiceLinkState | undefined;
  /** The state at which nothing was left to do. */
  #settled: ServiceLinkState | undefined;

  constructor(private readonly deps: HubExchangeDependencies) {}

  /** Returns whether `step` must run. */
  handleState(state = NOTHING): boolean {
    if (deepEqual(state, this.#settled) && (state === NOTHING) === (this.#settled === NOTHING)) return false;
    this.#hub = state;
    this.#settled = undefined;
    return true;
  }

  /** Makes at most one request. Resolves with whether another step is needed. */
  async step(): Promise<boolean> {
    const { send, peers, onStored } = this.deps;
    if (!this.#hub) return false;
    this.#settled = undefined;
    const value = this.deps.record();
    const record = value.exports.length > 0 || value.gateway ? digested(value) : { value, digest: '' };
    const isUnused = this.#hub === NOTHING && record.digest === '' && peers.all.size === 0;
    const scope = isUnused ? undefined : digested(await this.deps.scope());
    const [hub, { position }] = [this.#hub, this.#feed];
    const message = {
      position,
      record: record.digest === hub.record ? undefined : record,
      scope: scope?.digest === hub.scope ? undefined : scope,
    };
    if (!message.record) onStored(value);
    const isCurrent = isUnused || (!message.scope && position === hub.position);
    // A record that the hub rejects must not hold up a revocation.
    if (isCurrent && !isUnused) await peers.accept(this.#feed.items);
    if (isCurrent && !message.record) {
      if (hub === this.#hub) this.#settled = hub;
      return false;
    }
    const { updates, ...state } = await send(isCurrent ? message : { ...message, record: undefined });
    for (const update of updates) this.#feed.receive(update);
    this.#hub = state;
    if (updates.length === 0 && deepEqual(state, hub)) throw new Error('the hub has not taken the change yet');
    return true;
  }
}
