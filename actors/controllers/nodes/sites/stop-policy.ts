/**
 * The control plane's side of the Stop policy: deletes the pods of a silent node once its agent must have stopped them.
 * docs/concepts/protocol.md has the rules.
 */
import { again, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { setCondition } from '../../../../schemas/meta/conditions.js';
import type { Condition, Node, Pod } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { LEASE_SUSPENDED_ANNOTATION, STOPPED_REASON, stoppedAfterMs } from '../../../../schemas/sites/pod-lease.js';
import type { SiteSettings } from '../../../../schemas/sites/site.js';
import { inBatches } from '../../in-batches.js';
import type { NodeItem } from '../../node-view.js';
import { isFinished, type PodItem } from '../../pod-view.js';
import { unlessGone } from '../../write-errors.js';
import { podReference, type PolicyContext, RECHECK_MS } from './policy-context.js';

interface Suspension {
  /** The value of the Node's annotation. */
  readonly id: string;
  /** By UID. */
  readonly pods: Map<string, SeenPod>;
}

interface SeenPod {
  /** The monotonic time at which this controller first saw the pod during the suspension. A successor starts again. */
  readonly seenMs: number;
  readonly graceSeconds: number;
}

/** A DaemonSet's pod could be replaced only on the same node. */
const needsReplacement = (pod: PodItem): boolean =>
  pod.controller?.kind !== 'DaemonSet' && (!isFinished(pod) || pod.terminating);

export class StopPolicy {
  readonly #suspensions = new Map<string, Suspension>();

  constructor(private readonly context: PolicyContext) {}

  forget(node: string): void {
    this.#suspensions.delete(node);
  }

  async reconcile(node: NodeItem, site: SiteSettings, client: ResourceClient): Promise<Outcome> {
    const { clock, pods, silence } = this.context;
    const { name, podLease } = node;
    if (!podLease) return done; // The agent has not confirmed that it stops its pods.
    if (!silence.isSilent(name)) return again(RECHECK_MS);
    if (podLease.suspension === undefined) return this.#suspend(node, client);
    const suspension = this.#suspensionOf(name, podLease.suspension);
    // The agent still enforces the confirmed duration if the site's was shortened while it was offline.
    const leaseSeconds = Math.max(podLease.seconds, site.afterSeconds);
    const due: PodItem[] = [];
    let nextMs = RECHECK_MS;
    for (const pod of [...pods.by('node', name)].filter(needsReplacement)) {
      const { seenMs, graceSeconds } = suspension.pods.get(pod.uid) ?? (await this.#see(pod, suspension, client));
      const leftMs = seenMs + stoppedAfterMs(leaseSeconds, graceSeconds) - clock.monotonic();
      if (leftMs > 0) nextMs = Math.min(nextMs, leftMs);
      else due.push(pod);
    }
    if (due.length > 0) await this.#replace(due, name, suspension.id, client);
    for (const { uid } of due) suspension.pods.delete(uid);
    return again(nextMs);
  }

  /** The resourceVersion makes the annotation's value unique. */
  async #suspend({ name, uid }: NodeItem, client: ResourceClient): Promise<Outcome> {
    const suspend = ({ metadata, ...node }: Node): Node => {
      const annotations = { [LEASE_SUSPENDED_ANNOTATION]: metadata.resourceVersion, ...metadata.annotations };
      return { ...node, metadata: { ...metadata, annotations } };
    };
    await unlessGone(client.update<Node>('nodes', name, uid, suspend));
    return again(RECHECK_MS);
  }

  #suspensionOf(node: string, id: string): Suspension {
    if (this.#suspensions.get(node)?.id !== id) this.#suspensions.set(node, { id, pods: new Map() });
    return this.#suspensions.get(node)!;
  }

  /** The agent may or may not know of a deletion, so the longer of the two grace periods counts. */
  async #see({ key, uid }: PodItem, suspension: Suspension, client: ResourceClient): Promise<SeenPod> {
    const { spec, metadata } = ((await client.read('pods', key))?.object ?? {}) as Partial<Pod>;
    const graceSeconds = Math.max(spec?.terminationGracePeriodSeconds ?? 0, metadata?.deletionGracePeriodSeconds ?? 0);
    const seen = { seenMs: this.context.clock.monotonic(), graceSeconds };
    suspension.pods.set(uid, seen);
    return seen;
  }

  /**
   * The pods are revoked before the suspension is checked. An agent that returns in between either ends the suspension
   * before the check, or learns that it must not start them.
   */
  async #replace(pods: readonly PodItem[], node: string, suspension: string, client: ResourceClient): Promise<void> {
    const now = formatTime(this.context.clock.now());
    const message = `Node ${node} lost contact with the control plane and has stopped its pods`;
    const target: Condition = { type: 'DisruptionTarget', status: 'True', reason: STOPPED_REASON, message };
    const revoke = ({ status }: Pod) =>
      ({ ...status, conditions: setCondition(status?.conditions as never, target, now) }) as unknown as Pod['status'];
    await inBatches(pods, ({ key, uid }) => unlessGone(client.updateStatus<Pod>('pods', key, uid, revoke)));
    const current = (await client.read('nodes', node))?.object.metadata.annotations?.[LEASE_SUSPENDED_ANNOTATION];
    if (current !== suspension) return;
    await inBatches(pods, async (pod) => {
      const { key, uid } = pod;
      this.context.events.record(podReference(pod), 'Warning', STOPPED_REASON, message);
      // A Job holds a finalizer until its pod has finished.
      await unlessGone(client.updateStatus<Pod>('pods', key, uid, ({ status }) => ({ ...status, phase: 'Failed' })));
      await unlessGone(client.delete('pods', key, { preconditions: { uid }, gracePeriodSeconds: 0 }));
    });
  }
}
