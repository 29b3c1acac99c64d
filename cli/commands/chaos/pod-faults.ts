/** Injects a run's `isolate`, `drop-packets` and `freeze` faults, ends them, and confirms that each has lasted. */
import { randomUUID } from 'node:crypto';
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { FaultResult } from '../../../schemas/chaos/faults-api.js';
import { POD_FAULTS_PATH, type PodFaultResult } from '../../../schemas/chaos/pod-faults-api.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { TimedPodFault } from './actions.js';
import { selectPods } from './select-pods.js';

/** All pods of a fault are requested at once, so that it begins at the same time. */
const podsMax = 100;
const namesShownMax = 3;
/** A step begins late if the one before it was slow, so freezes that are planned back to back can overlap. */
const overlapMsMax = 1_000;

interface Injected {
  readonly uid: string;
  isOutage(current: Pod): boolean;
  /** Only a freeze has one. It leaves out the time that the injection took. */
  readonly plannedThawMs: number | undefined;
  /** Idempotent. Never rejects. */
  end(): Promise<void>;
}

export class PodFaults {
  readonly #injected = new Set<Injected>();

  constructor(
    private readonly client: Pick<ClusterClient, 'get' | 'json'>,
    private readonly namespace: string,
    private readonly clock: Clock,
  ) {}

  get isActive(): boolean {
    return this.#injected.size > 0;
  }

  /** Whether this run has isolated or frozen the pod. Without a probe, its status would not show that. */
  readonly isDown = (pod: Pod): boolean =>
    [...this.#injected].some((one) => one.uid === pod.metadata.uid && one.isOutage(pod));

  /** Rejects if any pod did not get the fault. Call `endAll` even then. */
  async inject(
    action: TimedPodFault,
    random: { next(): number },
    onInterrupted: (why: string) => void,
  ): Promise<FaultResult> {
    const pods = await selectPods(this.client, this.namespace, action, random);
    if (pods.length > podsMax) throw new Error(`${pods.length} pods match, but a fault can have at most ${podsMax}`);
    for (const result of await Promise.allSettled(pods.map((pod) => this.#injectInto(pod, action, onInterrupted))))
      if (result.status === 'rejected') throw result.reason;
    const names = pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : '';
    const [target, name] = [names.length > 1 ? 'pods' : 'pod', names.slice(0, namesShownMax).join(', ') + more];
    const listed = action.what === 'pods' && action.node?.includes(',') ? action.node.split(',') : [];
    const unused = listed.filter((node) => !pods.some(({ spec }) => spec.nodeName === node));
    const notes = unused.map((node) => `no pod matches on node ${node}`);
    return { target, name, messages: [`applied to ${names.join(', ')}`, ...notes] };
  }

  /** Never rejects. */
  async endAll(): Promise<void> {
    await Promise.all([...this.#injected].map((one) => one.end()));
  }

  async #injectInto(pod: Pod, { fault }: TimedPodFault, onInterrupted: (why: string) => void): Promise<void> {
    const { namespace, name, uid } = pod.metadata;
    const query = { namespace, pod: name, uid, id: randomUUID() };
    const remove = () =>
      this.client.json<PodFaultResult>('DELETE', POD_FAULTS_PATH, { query: { ...query, node: pod.spec.nodeName } });
    const settings = { action: fault.action, forMs: String(fault.forMs), rate: fault.rate?.toString() };
    const [isFreeze, nowMs] = [fault.action === 'freeze', this.clock.monotonic()];
    for (const one of isFreeze ? [...this.#injected] : [])
      if (one.uid === uid && (one.plannedThawMs ?? Infinity) < nowMs + overlapMsMax) await one.end();
    try {
      await this.client.json('POST', POD_FAULTS_PATH, { query: { ...query, ...settings } });
    } catch (error) {
      const code = error instanceof ServerError ? (error.status.code ?? 500) : 500;
      if (code >= 500) await remove().catch(() => {}); // The request may have reached the node.
      const isUnsupported = code === 404 && !isPodGone(error);
      const why = isUnsupported ? 'the cluster lacks this fault: it needs a newer Troupe' : (error as Error).message;
      throw new Error(`pod ${name}: ${why}`);
    }
    const end = async (): Promise<void> => {
      timer.cancel();
      const { interruption } = await remove().catch((error: Error) => ({
        interruption: isPodGone(error)
          ? 'the pod and its node are gone'
          : `${error.message} (the fault expires on its own)`,
      }));
      this.#injected.delete(injected);
      if (interruption !== undefined) onInterrupted(`pod ${name}: ${interruption}`);
    };
    let ended: Promise<void> | undefined;
    const injected: Injected = {
      uid,
      isOutage: (current) => (isFreeze ? !hasRestarted(pod, current) : (fault.rate ?? 1) === 1),
      plannedThawMs: isFreeze ? nowMs + fault.forMs : undefined,
      end: () => (ended ??= end()),
    };
    const timer = this.clock.after(fault.forMs, () => void injected.end());
    this.#injected.add(injected);
  }
}

const containersOf = ({ status }: Pod) => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/** The restart of a running container ends a freeze. Another container may have started just before the freeze. */
const hasRestarted = (before: Pod, current: Pod): boolean =>
  containersOf(before).some(
    ({ name, ready, restartCount }) =>
      ready && containersOf(current).some((one) => one.name === name && one.restartCount > restartCount),
  );

const isPodGone = (error: unknown): boolean =>
  error instanceof ServerError && error.status.code === 404 && error.status.details?.kind === 'pods';
