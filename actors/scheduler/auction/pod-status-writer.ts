/** Reports why a pod is pending, in its PodScheduled condition and a FailedScheduling event. Writes only on changes. */
import type { Decline } from '../../../schemas/messages/auction.js';
import { setCondition } from '../../../schemas/meta/conditions.js';
import type { Condition, Pod } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { ActorContext } from '../../../runtime/actor/actor.js';
import { declineMessage } from './decline-message.js';
import type { UnboundPod } from '../facts/scheduling-views.js';

const GATED = 'Scheduling is blocked due to non-empty scheduling gates';
const EVENT_MESSAGE_CHARACTERS_MAX = 1024;

/** A node name sets `status.nominatedNodeName`, null clears it, and undefined leaves it unchanged. */
type NominatedNode = string | null | undefined;

/** Limits concurrent status writes, so that thousands of unschedulable pods cannot starve the binds of other pods. */
const WRITES_MAX = 32;

export class PodStatusWriter {
  /** Pending writes by pod UID. A newer write replaces an older one. */
  readonly #queue = new Map<string, () => Promise<unknown>>();
  #writing = 0;

  /** `notesOn` returns text to append to the message of an unschedulable pod. */
  constructor(
    private readonly self: ActorContext,
    private readonly notesOn: (pod: UnboundPod, decline: Decline) => string,
  ) {}

  /** Reports that no node fits the pod. Clears its nominated node unless `keepsNomination` is set. */
  unschedulable(pod: UnboundPod, decline: Decline, preemptionMessage: string, keepsNomination: boolean): void {
    const notes = keepsNomination ? '' : this.notesOn(pod, decline);
    this.#fail(
      pod,
      'Unschedulable',
      declineMessage(decline, preemptionMessage) + notes,
      keepsNomination ? undefined : null,
    );
  }

  /** Reports the pod as unschedulable with a Troupe-specific message. Leaves its nominated node unchanged. */
  waiting(pod: UnboundPod, message: string): void {
    this.#fail(pod, 'Unschedulable', message, undefined);
  }

  /**
   * Writes the pod's nominated node, bypassing the queue. Returns the revision of the write, 0 if nothing was written,
   * or undefined if the write failed or its outcome is unknown.
   */
  async nominated(pod: UnboundPod, decline: Decline, node: string, victims: number): Promise<number | undefined> {
    const outcome = `found a potential placement for pod on node ${node}, preempting ${victims} victims`;
    const message = declineMessage(decline, outcome);
    if (pod.message !== message) this.#recordEvent(pod, message);
    this.#queue.delete(pod.uid);
    try {
      const written = await this.#update(pod, 'Unschedulable', message, node);
      return written ? (decodeResourceVersion(written.stored.resourceVersion)?.revision ?? 0) : 0;
    } catch {
      return undefined;
    }
  }

  /** Reports an internal error of the scheduler. */
  failed(pod: UnboundPod, error: unknown): void {
    this.#fail(pod, 'SchedulerError', error instanceof Error ? error.message : JSON.stringify(error), undefined);
  }

  #fail(pod: UnboundPod, reason: 'Unschedulable' | 'SchedulerError', message: string, node: NominatedNode): void {
    const isReported = pod.reason === reason && pod.message === message;
    if (isReported && (node === undefined || pod.nominatedNode === undefined)) return;
    if (!isReported) this.#recordEvent(pod, message);
    this.#write(pod, reason, message, node);
  }

  #recordEvent({ namespace, name, uid, request }: UnboundPod, message: string): void {
    this.self.events.record({
      involved: { apiVersion: 'v1', kind: 'Pod', namespace, name, uid },
      type: 'Warning',
      reason: 'FailedScheduling',
      message: message.slice(0, EVENT_MESSAGE_CHARACTERS_MAX),
      component: request.profile,
    });
  }

  gated(pod: UnboundPod): void {
    if (pod.reason !== 'SchedulingGated') this.#write(pod, 'SchedulingGated', GATED);
  }

  /** Queues a write without waiting for it. If it fails, the pod's next decline writes the status again. */
  #write(pod: UnboundPod, reason: string, message: string, node?: NominatedNode): void {
    this.#queue.set(pod.uid, () => this.#update(pod, reason, message, node));
    while (this.#writing < WRITES_MAX && this.#queue.size > 0) void this.#writeNext();
  }

  #update({ key, uid }: UnboundPod, reason: string, message: string, node: NominatedNode) {
    const { client, clock } = this.self;
    return client.updateStatus<Pod>('pods', key, uid, (object) => {
      const { spec, metadata, status } = object;
      if (spec.nodeName || metadata.deletionTimestamp) return undefined;
      const old = (status?.conditions ?? []) as unknown as readonly Condition[];
      const { generation } = metadata;
      const condition: Condition = {
        type: 'PodScheduled',
        status: 'False',
        ...(generation ? { observedGeneration: generation } : {}),
        reason,
        message,
      };
      const conditions = setCondition(old, condition, formatTime(clock.now()));
      const { nominatedNodeName, ...rest } = status ?? {};
      const next = node === undefined ? nominatedNodeName : (node ?? undefined);
      if (conditions === old && next === nominatedNodeName) return undefined;
      return { ...rest, ...(next ? { nominatedNodeName: next } : {}), conditions } as unknown as Pod['status'];
    });
  }

  async #writeNext(): Promise<void> {
    this.#writing++;
    for (const [uid, write] of this.#queue) {
      this.#queue.delete(uid);
      await write().catch(() => {});
    }
    this.#writing--;
  }
}
