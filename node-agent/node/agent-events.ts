/** Records the Events that an agent reports about its pods and its node. */
import type { Clock } from '../../runtime/process/clock.js';
import { TokenBuckets } from '../../runtime/process/token-buckets.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { NodeEvent } from '../../schemas/messages/node-link.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { EventOutbox } from './event-outbox.js';
import type { Machine } from './machine.js';
import { fieldPathOf } from '../pod/pod-facts.js';
import type { SiteMembership } from './site-membership.js';
import type { UpLink } from './up-link.js';

/**
 * How often a node in a site repeats an Event, such as that of a failing probe. An Event expires an hour after its last
 * update, so it stays visible.
 */
const SITE_REPEATS = { burst: 10, perSecond: 1 / 1_800 };
const SITE_REPEAT_KEYS_MAX = 1_024;

export interface AgentEventsDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly turn: Turn;
  readonly site: Pick<SiteMembership, 'settings'>;
  readonly link: UpLink;
  readonly machine: Machine;
  /** Whether to record Events about the node itself. */
  readonly recordsNodeEvents: boolean;
}

export class AgentEvents {
  readonly #outbox: EventOutbox;
  #repeats: TokenBuckets | undefined;

  constructor(private readonly deps: AgentEventsDependencies) {
    this.#outbox = new EventOutbox(deps.turn, async (events) => deps.link.ask('events', { events }));
  }

  /** Resumes sending after the agent has registered. */
  resume(): void {
    this.#outbox.resume();
  }

  /** Records an Event about a pod, or about one of its containers if `container` is given. */
  recordPodEvent(pod: Pod, type: 'Normal' | 'Warning', reason: string, message: string, container?: string): void {
    const { namespace = '', name, uid } = pod.metadata;
    const fieldPath = container === undefined ? {} : { fieldPath: fieldPathOf(pod, container) };
    this.#record({ namespace, involved: { kind: 'Pod', name, uid, ...fieldPath }, type, reason, message });
  }

  recordNodeEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    const { nodeName, recordsNodeEvents } = this.deps;
    const involved = { kind: 'Node', name: nodeName, uid: nodeName } as const;
    if (recordsNodeEvents) this.#record({ namespace: '', involved, type, reason, message });
  }

  /** Records an Event for each change in a node status that the control plane has accepted. */
  nodeStatusSent(status: NonNullable<Node['status']>): void {
    const { nodeName, machine } = this.deps;
    for (const [reason, what] of machine.markSent(status)) {
      const message = what === 'start' ? 'Starting kubelet.' : `Node ${nodeName} status is now: ${reason}`;
      this.recordNodeEvent('Normal', reason, message);
    }
  }

  /** Repeats are recognized without the message, which may contain a time or a port number. */
  #record(event: NodeEvent): void {
    const { clock, site } = this.deps;
    if (site.settings) {
      this.#repeats ??= new TokenBuckets(SITE_REPEATS, SITE_REPEAT_KEYS_MAX, clock);
      if (!this.#repeats.tryAcquire(`${event.involved.uid} ${event.involved.fieldPath} ${event.reason}`)) return;
    }
    this.#outbox.add(event);
  }
}
