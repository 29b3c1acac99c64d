/** Shows users why a pod waits: the condition PodScheduled, and the event FailedScheduling. Written only when there is something new to say. */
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

/** null: none any longer. undefined: as it is. */
type NominatedNode = string | null | undefined;

/** Writes at once: ten thousand pods that nobody takes must not crowd out those that somebody does. */
const WRITES_MAX = 32;

export class PodStatusWriter {
  /** By pod: the newest verdict only. */
  readonly #queue = new Map<string, () => Promise<unknown>>();
  #writing = 0;

  constructor(private readonly self: ActorContext) {}

  /** `helps`: what preemption has to say. `isKept`: the place that was kept for it still is. */
  unschedulable(pod: UnboundPod, decline: Decline, preemptionMessage: string, keepsNomination: boolean): void {
    this.#fail(pod, 'Unschedulable', declineMessage(decline, preemptionMessage), keepsNomination ? undefined : null);
  }

  /** In words of our own. */
  waiting(pod: UnboundPod, message: string): void {
    this.#fail(pod, 'Unschedulable', message, undefined);
  }

  /** A place is kept for the pod. Answers the revision at which that is written; undefined where it isn't, for all that is known. */
  async nominated(pod: UnboundPod, decline: Decline, node: string): Promise<number | undefined> {
    const message = declineMessage(decline, '');
    if (pod.message !== message) this.#recordEvent(pod, message);
    this.#queue.delete(pod.uid);
    try {
      const written = await this.#update(pod, 'Unschedulable', message, node);
      return written ? (decodeResourceVersion(written.stored.resourceVersion)?.revision ?? 0) : 0;
    } catch {
      return undefined;
    }
  }

  /** The scheduler itself failed. */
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

  /** Not awaited: the pod's next change shows the verdict, and a lost one is written again at the next decline. */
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
