/**
 * Stands in for all kubelets: new pods become ready and deleted ones disappear. The pods of the copy keep their status,
 * so an unready pod stays unready and a Job keeps running. Real agents would need the data that a copy leaves out.
 */
import type { Clock } from '../../../runtime/process/clock.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../schemas/errors.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import {
  controllerOf,
  keyOfObject,
  type KubeObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../../schemas/meta/time.js';
import { hasFinished } from '../../../schemas/workloads/drain-rules.js';
import { listAnnotated, MISSING_KEYS, type ObjectStep, requiredEntries, requiredKeys } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { predictionOf } from '../model/templates.js';

const STOP_MS = 2_000;
/** A longer time than `max` until Ready comes from a later restart, not from the start. */
const START_MS = { min: 1_000, usual: 5_000, max: 540_000 };
const RETRY_MS = 20_000;
/** How long a liveness probe with the default settings takes to fail. */
const LIVENESS_MS = 30_000;

const revisionOf = (pod: Pod): string =>
  `${(controllerOf(pod) ?? pod.metadata).uid} ${pod.metadata.labels?.['controller-revision-hash']}`;
const timeOf = ({ status }: Pod, type: string): number =>
  parseTime(conditionOf(status?.conditions, type)?.lastTransitionTime ?? '');

/** Returns why no pod can start with these requirements, if a ConfigMap is known to lack one of its keys. */
export function findMissingKey(pod: KubeObject, keys: ObjectStep['keys']): string | undefined {
  const missing = requiredEntries(pod).find(
    ({ source, key }) => source.startsWith('ConfigMap') && keys[source]?.includes(key) === false,
  );
  return missing && `${missing.source} has no key ${missing.key}`;
}

export class Kubelets {
  readonly #handled = new Set<string>();
  /** The name of an unready pod of the copy, by its template. */
  readonly #unready = new Map<string, string>();
  readonly #startMs = new Map<string, number>();
  /** The keys of the pods that have used a claim, by its key. */
  readonly #users = new Map<string, Set<string>>();

  constructor(
    private readonly initial: ClusterState,
    private readonly state: ClusterState,
    private readonly clock: Clock,
    private readonly client: ResourceClient,
    private readonly keys: ObjectStep['keys'],
  ) {
    for (const pod of initial.of<Pod>('pods').values()) {
      if (!pod.spec.nodeName || pod.metadata.deletionTimestamp) continue;
      this.#handled.add(`start ${pod.metadata.uid}`);
      if (!initial.isServing(pod) && !initial.isOnDeadNode(pod) && !hasFinished(pod))
        this.#unready.set(revisionOf(pod), pod.metadata.name);
    }
    for (const pod of state.of<Pod>('pods').values()) this.observe(pod);
  }

  observe(pod: Pod): void {
    const { uid, deletionTimestamp } = pod.metadata;
    for (const { key } of claimsOf(pod))
      this.#users.set(key, (this.#users.get(key) ?? new Set<string>()).add(keyOfObject(pod)));
    const task = `${deletionTimestamp ? 'stop' : 'start'} ${uid}`;
    if (!pod.spec.nodeName || this.#handled.has(task)) return;
    this.#handled.add(task);
    if (deletionTimestamp) this.#later(STOP_MS, pod, () => this.#stop(pod));
    else this.#later(this.#startMsOf(pod), pod, () => this.#start(pod));
  }

  /** Returns why a bound pod cannot become ready, or stay ready. */
  findObstacle(pod: Pod): string | undefined {
    return this.#findStartObstacle(pod) ?? predictionOf(pod)?.failure?.cause;
  }

  #findStartObstacle(pod: Pod): string | undefined {
    const unready = this.#unready.get(revisionOf(pod));
    if (unready) return `pod ${unready} is not ready now, so its replacements are assumed not to be`;
    const missing = requiredKeys(pod, 'ConfigMap').find((key) => !this.state.of('configmaps').has(key));
    if (missing) return `ConfigMap ${missing} does not exist`;
    const missingKey = findMissingKey(pod, this.keys) ?? this.#findRemovedKey(pod);
    if (missingKey) return missingKey;
    for (const { key } of claimsOf(pod).filter((claim) => this.#attachesToOneNode(claim.key)))
      for (const user of this.#users.get(key) ?? []) {
        const other = this.state.of<Pod>('pods').get(user);
        const isElsewhere = other?.status?.phase === 'Running' && other.spec.nodeName !== pod.spec.nodeName;
        if (isElsewhere && claimsOf(other).some((claim) => claim.key === key))
          return `the volume of claim ${key} is still attached to ${other.spec.nodeName}`;
      }
    return undefined;
  }

  /** For the ConfigMaps whose keys the step does not know. */
  #findRemovedKey(pod: Pod): string | undefined {
    const removed = requiredEntries(pod).find(({ source, key }) => {
      if (!source.startsWith('ConfigMap') || source in this.keys) return false;
      return listAnnotated(this.initial.of('configmaps').get(source.split(' ')[1]!), MISSING_KEYS).includes(key);
    });
    return removed && `${removed.source} has no key ${removed.key}`;
  }

  #attachesToOneNode(claim: string): boolean {
    const name = this.state.of<PersistentVolumeClaim>('persistentvolumeclaims').get(claim)?.spec.volumeName ?? '';
    const { csi, accessModes = [] } = this.state.of<PersistentVolume>('persistentvolumes').get(name)?.spec ?? {};
    if (!csi || accessModes.some((mode) => mode.endsWith('Many'))) return false;
    return this.state.of('csidrivers.storage.k8s.io').get(csi.driver)?.['spec']?.attachRequired !== false;
  }

  /** The median of the workload's pods in the copy. */
  #startMsOf(pod: Pod): number {
    const { id } = this.state.workloads.byUid.get(pod.metadata.uid)!;
    if (!this.#startMs.has(id)) {
      const times = this.initial
        .serving(this.initial.workloads.all.get(id))
        .map((sibling) => timeOf(sibling, 'Ready') - timeOf(sibling, 'PodScheduled'))
        .filter((ms) => ms <= START_MS.max)
        .sort((a, b) => a - b);
      this.#startMs.set(id, Math.max(START_MS.min, times[times.length >> 1] ?? START_MS.usual));
    }
    return this.#startMs.get(id)!;
  }

  async #start(pod: Pod): Promise<void> {
    if (this.#handled.has(`stop ${pod.metadata.uid}`)) return;
    if (this.#findStartObstacle(pod)) return this.#later(RETRY_MS, pod, () => this.#start(pod));
    const failure = predictionOf(pod)?.failure;
    if (failure && !failure.isReadyAtFirst) return;
    await this.#report(pod, 'Running', 'True');
    if (failure) this.#later(LIVENESS_MS, pod, () => this.#failLiveness(pod));
  }

  /** The restarts back off, so the pod is soon unready for most of the time. */
  async #failLiveness(pod: Pod): Promise<void> {
    if (!this.#handled.has(`stop ${pod.metadata.uid}`)) await this.#report(pod, 'Running', 'False');
  }

  async #stop(pod: Pod): Promise<void> {
    const { uid, finalizers } = pod.metadata;
    // A Job may wait for the final phase before it releases the pod.
    if (finalizers?.length && !hasFinished(pod)) await this.#report(pod, 'Failed', 'False');
    await this.client.delete('pods', keyOfObject(pod), { gracePeriodSeconds: 0, preconditions: { uid } });
  }

  #report(pod: Pod, phase: 'Running' | 'Failed', status: 'True' | 'False'): Promise<unknown> {
    const ready = { type: 'Ready', status, lastTransitionTime: formatTime(this.clock.now()) };
    return this.client.updateStatus<Pod>('pods', keyOfObject(pod), pod.metadata.uid, (now) => {
      const others = now.status?.conditions?.filter(({ type }) => type !== 'Ready') ?? [];
      return { ...now.status, phase, conditions: [...others, ready] };
    });
  }

  #later(ms: number, pod: Pod, act: () => Promise<void>): void {
    this.clock.after(ms, () => {
      if (this.state.isOnDeadNode(pod)) return;
      void act().catch((error: unknown) => {
        if (!(error instanceof StatusError)) throw error;
        if (this.state.of('pods').get(keyOfObject(pod))?.metadata.uid === pod.metadata.uid)
          this.#later(RETRY_MS, pod, act);
      });
    });
  }
}
