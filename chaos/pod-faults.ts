/** Injects timed faults into pods, ends them, and confirms that each has lasted. */
import { randomUUID } from 'node:crypto';
import { type ClusterClient, ServerError } from '../client/cluster-client.js';
import { type Clock, pollUntil, type Timer } from '../runtime/process/clock.js';
import { activePodFaults } from '../schemas/chaos/active-pod-faults.js';
import type { FaultResult } from '../schemas/chaos/faults-api.js';
import {
  POD_FAULTS_PATH,
  type PodFault,
  type PodFaultAction,
  type PodFaultResult,
} from '../schemas/chaos/pod-faults-api.js';
import type { Pod } from '../schemas/meta/object.js';
import type { TimedPodFault } from './actions.js';
import { describePods, selectPods } from './select-pods.js';

/** How long a command waits for the pods' statuses to list their faults. */
const listingWait = { deadlineMs: 5_000, intervalMs: 200 };
/** A step begins late if the one before it was slow, so faults that are planned back to back can overlap. */
const overlapMsMax = 1_000;

interface Injected {
  readonly pod: Pod;
  readonly id: string;
  readonly timer: Timer;
  readonly action: PodFaultAction;
  /** It leaves out the time that the injection took. */
  readonly plannedEndMs: number;
  isOutage(current: Pod): boolean;
  /** Idempotent. Never rejects. */
  end(): Promise<void>;
}

type Retry = <T>(request: () => Promise<T>) => Promise<T>;

export class PodFaults {
  readonly #injected = new Set<Injected>();

  constructor(
    private readonly client: Pick<ClusterClient, 'get' | 'json'>,
    private readonly namespace: string,
    private readonly clock: Clock,
    private readonly retry: Retry = (request) => request(),
  ) {}

  get isActive(): boolean {
    return this.#injected.size > 0;
  }

  /** Whether this run has isolated or frozen the pod. Without a probe, its status would not show that. */
  readonly isDown = (pod: Pod): boolean =>
    [...this.#injected].some((one) => one.pod.metadata.uid === pod.metadata.uid && one.isOutage(pod));

  /** Rejects if any pod did not get the fault. Call `endAll` even then. */
  async inject(
    action: TimedPodFault,
    random: { next(): number },
    onInterrupted: (why: string) => void,
  ): Promise<FaultResult> {
    const pods = await selectPods(this.client, this.namespace, action, random);
    for (const result of await Promise.allSettled(pods.map((pod) => this.#injectInto(pod, action, onInterrupted))))
      if (result.status === 'rejected') throw result.reason;
    const names = pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    const described = describePods(pods, action);
    return { ...described, messages: [`applied to ${names.join(', ')}`, ...described.messages] };
  }

  /**
   * Leaves the faults to expire on their nodes. Waits until the pods list them, so that `status` and `calm` find them,
   * and returns a note if some do not. Never rejects.
   */
  async leaveActive(): Promise<string[]> {
    const injected = [...this.#injected];
    this.#injected.clear();
    for (const { timer } of injected) timer.cancel();
    const areListed = async (): Promise<boolean> => {
      while (injected[0] && (await this.#isListedOrOver(injected[0]))) injected.shift();
      return injected.length === 0;
    };
    if (await pollUntil(this.clock, listingWait, areListed)) return [];
    const { name } = injected[0]!.pod.metadata;
    return [
      `pod ${name} does not list the fault yet, so status and calm may miss it: its node is slow, or needs an upgrade`,
    ];
  }

  /** Never rejects. */
  async endAll(): Promise<void> {
    await Promise.all([...this.#injected].map((one) => one.end()));
  }

  async #isListedOrOver({ pod: { metadata }, id, plannedEndMs }: Injected): Promise<boolean> {
    if (this.clock.monotonic() >= plannedEndMs) return true;
    const where = `/api/v1/namespaces/${metadata.namespace}/pods`;
    const list = await this.client
      .get<{ items: Pod[] }>(where, { fieldSelector: `metadata.name=${metadata.name}` })
      .catch(() => undefined);
    return list?.items.every((pod) => activePodFaults(pod, 0).some((fault) => fault.id === id)) ?? false;
  }

  async #injectInto(pod: Pod, { fault }: TimedPodFault, onInterrupted: (why: string) => void): Promise<void> {
    const { namespace, name, uid } = pod.metadata;
    const query = { namespace, pod: name, uid, id: randomUUID() };
    const remove = () =>
      this.client.json<PodFaultResult>('DELETE', POD_FAULTS_PATH, { query: { ...query, node: pod.spec.nodeName } });
    const { action, forMs, rate, delayMs } = fault;
    const settings = { action, forMs: String(forMs), rate: rate?.toString(), delayMs: delayMs?.toString() };
    const nowMs = this.clock.monotonic();
    // A pod can have only one freeze, and one latency.
    for (const one of action === 'freeze' || action === 'latency' ? [...this.#injected] : [])
      if (one.pod.metadata.uid === uid && one.action === action && one.plannedEndMs < nowMs + overlapMsMax)
        await one.end();
    try {
      await this.client.json('POST', POD_FAULTS_PATH, { query: { ...query, ...settings } });
    } catch (error) {
      const code = error instanceof ServerError ? (error.status.code ?? 500) : 500;
      if (code >= 500) await remove().catch(() => {}); // The request may have reached the node.
      const isUnsupported =
        code === 404 ? !isPodGone(error) : (error as Error).message.includes('action must be one of');
      const why = isUnsupported ? 'the cluster lacks this fault: it needs a newer Troupe' : (error as Error).message;
      throw new Error(`pod ${name}: ${why}`);
    }
    const end = async (): Promise<void> => {
      injected.timer.cancel();
      const { interruption } = await this.retry(remove).catch((error: Error) => ({
        interruption: isPodGone(error)
          ? 'the pod and its node are gone'
          : `${error.message} (the fault expires on its own)`,
      }));
      this.#injected.delete(injected);
      if (interruption !== undefined) onInterrupted(`pod ${name}: ${interruption}`);
    };
    let ended: Promise<void> | undefined;
    const injected: Injected = {
      pod,
      id: query.id,
      timer: this.clock.after(fault.forMs, () => void injected.end()),
      action,
      plannedEndMs: nowMs + forMs,
      isOutage: (current) => (action === 'freeze' ? !hasRestarted(pod, current) : dropsAll(fault)),
      end: () => (ended ??= end()),
    };
    this.#injected.add(injected);
  }
}

const dropsAll = ({ action, rate }: PodFault): boolean => action === 'isolate' || rate === 1;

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
