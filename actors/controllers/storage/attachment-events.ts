/** Records volume attachment events on pods, with Kubernetes' messages. */
import type { ControllerEvents } from '../../../runtime/reconcile/controller-events.js';
import type { ClaimUser } from './storage-protection-controller.js';

/** An attachment's status, as reported by the driver. */
export interface AttachmentState {
  readonly isAttached: boolean;
  readonly error?: string | undefined;
}

export class AttachmentEvents {
  /** The waiting pods that already have an event, by volume, so that each gets only one. */
  readonly #recorded = new Map<string, ReadonlySet<string>>();

  constructor(private readonly events: Pick<ControllerEvents, 'record'>) {}

  /** `users` are the pods that use the volume on the attachment's node. */
  changed(volume: string, before: AttachmentState, after: AttachmentState, users: readonly ClaimUser[]): void {
    if (after.isAttached && !before.isAttached)
      this.#record(users, 'Normal', 'SuccessfulAttachVolume', `AttachVolume.Attach succeeded for volume "${volume}"`);
    if (after.error && after.error !== before.error)
      this.#warn(users, `AttachVolume.Attach failed for volume "${volume}" : ${after.error}`);
  }

  /** `holders` are the pods on the node that has the volume. They are all in the claim's namespace. */
  waiting(volume: string, waiting: readonly ClaimUser[], holders: readonly ClaimUser[]): void {
    const recorded = this.#recorded.get(volume);
    this.#recorded.delete(volume);
    if (waiting.length === 0) return;
    this.#recorded.set(volume, new Set(waiting.map(({ pod }) => pod.uid)));
    const names = holders.map(({ pod }) => pod.name).join(', ');
    const reason = names
      ? `Volume is already used by pod(s) ${names}`
      : 'Volume is already exclusively attached to one node, waiting on detach before it can be attached to another node';
    const news = waiting.filter(({ pod }) => !recorded?.has(pod.uid));
    this.#warn(news, `Waiting for detach for volume "${volume}" ${reason}`);
  }

  #warn(users: readonly ClaimUser[], message: string): void {
    this.#record(users, 'Warning', 'FailedAttachVolume', message);
  }

  #record(users: readonly ClaimUser[], type: 'Normal' | 'Warning', reason: string, message: string): void {
    for (const { pod } of users)
      this.events.record({ apiVersion: 'v1', kind: 'Pod', metadata: pod }, type, reason, message);
  }
}
