/** Records the Events that an agent reports about its pods and its node. */
import type { Turn } from '../../runtime/process/turn.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { EventOutbox } from './event-outbox.js';
import type { Machine } from './machine.js';
import { fieldPathOf } from '../pod/pod-facts.js';
import type { UpLink } from './up-link.js';

export interface AgentEventsDependencies {
  readonly nodeName: string;
  readonly turn: Turn;
  readonly link: UpLink;
  readonly machine: Machine;
  /** Whether to record Events about the node itself. */
  readonly recordsNodeEvents: boolean;
}

export class AgentEvents {
  readonly #outbox: EventOutbox;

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
    this.#outbox.add({ namespace, involved: { kind: 'Pod', name, uid, ...fieldPath }, type, reason, message });
  }

  recordNodeEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    const { nodeName, recordsNodeEvents } = this.deps;
    const involved = { kind: 'Node', name: nodeName, uid: nodeName } as const;
    if (recordsNodeEvents) this.#outbox.add({ namespace: '', involved, type, reason, message });
  }

  /** Records an Event for each change in a node status that the control plane has accepted. */
  nodeStatusSent(status: NonNullable<Node['status']>): void {
    const { nodeName, machine } = this.deps;
    for (const [reason, what] of machine.markSent(status)) {
      const message = what === 'start' ? 'Starting kubelet.' : `Node ${nodeName} status is now: ${reason}`;
      this.recordNodeEvent('Normal', reason, message);
    }
  }
}
