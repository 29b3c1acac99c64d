/** One simulation of a copy. It records how many pods of each workload serve over time. */
import { sleep } from '../../../runtime/process/clock.js';
import { MemoryStore } from '../../../runtime/snapshots/memory-store.js';
import type { LogEntry, SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { EventRecorder, ResourceClient } from '../../../runtime/writes/resource-client.js';
import { parseCanonical } from '../../../schemas/meta/canonical.js';
import type { KubeObject, Node, Pod } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import type { SimProcess } from '../../world/sim-process.js';
import { World } from '../../world/world.js';
import { conditionOf } from '../../../schemas/meta/conditions.js';
import { objectsOf, type Step } from '../model/cluster-copy.js';
import { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { readinessOf, type Workload } from '../model/workloads.js';
import { arrivalOrder } from './arrival-order.js';
import { Kubelets } from './kubelets.js';
import { ServicePorts } from './service-ports.js';
import { startControllers } from './start-controllers.js';
import { FAST_REPLACEMENT } from '../../../schemas/kinds/core/node-failure.js';

/** The interval of heartbeats, and of kubectl's retries of an eviction. */
const TICK_MS = 5_000;
/** Longer than a node's grace period plus the default toleration, and than the start of any pod. */
const QUIET_MS = 600_000;
/** Ends a run whose pods never stop changing. */
const RUN_MS_MAX = 4 * 3_600_000;
/** A run could not wait for a longer toleration and then settle, so it counts as unlimited. */
const TOLERATION_SECONDS_MAX = 6_000;
/** A terminating pod whose deadline is further ahead or behind may hold its resources for long. */
const NEAR_DEADLINE_MS = 60_000;

/** The number of a workload's serving pods, at a time in seconds since the step. */
export interface Sample {
  readonly workload: Workload;
  readonly seconds: number;
  readonly ready: number;
}

export class Run {
  readonly world: World;
  readonly state: ClusterState;
  readonly controlPlane: SimProcess;
  /** In order, and only of the workloads that changed. */
  readonly samples: Sample[] = [];
  readonly services: ServicePorts;
  /** Why a controller last failed to create a pod. */
  readonly createErrors = new Map<Workload | undefined, string>();
  /** Why a drain cannot remove a pod. */
  readonly blockers = new Map<Workload | undefined, string>();
  readonly preempted = new Set<Workload | undefined>();
  /** The highest priority of a pod that was waiting for a node. */
  pendingPriority = Number.NEGATIVE_INFINITY;
  /** The highest priority of a pod for which the scheduler found no room. */
  unschedulablePriority = Number.NEGATIVE_INFINITY;
  readonly problems: string[] = [];
  /** These apply to the step, and to every workload that changed. */
  readonly doubts: Doubt[] = [];
  client!: ResourceClient;
  kubelets: Kubelets | undefined;
  #isLoaded = false;
  #stepMs = Number.POSITIVE_INFINITY;
  #changedMs = 0;
  readonly #sampled = new Map<Workload, number>();
  #quietMs = QUIET_MS;

  constructor(
    readonly initial: ClusterState,
    seed: number,
    readonly step?: Step,
  ) {
    this.world = new World(seed);
    this.world.advanceWallClock(parseTime(initial.copy.takenAt) - this.world.nowMs);
    this.controlPlane = this.world.life('control-plane');
    this.state = new ClusterState(initial.copy);
    this.services = new ServicePorts(this.state, step && 'objects' in step ? step.objects : [], () => this.#seconds);
    for (const pod of objectsOf<Pod>(initial.copy, 'pods')) this.#notePriority(pod);
  }

  /** Throws if the simulation fails. */
  async execute(fill: (store: SnapshotStore) => Promise<unknown>, step: () => Promise<void>): Promise<void> {
    let isDone = false;
    this.#start(fill)
      .then(step)
      .then(
        () => (isDone = true),
        (error: Error) => this.world.fail(error),
      );
    await this.world.run(() => isDone);
    const { failure } = this.world;
    if (failure || !isDone)
      throw new Error(`the simulation failed: ${failure?.message.split('\n')[0] ?? 'it stalled'}`, { cause: failure });
  }

  /** Resolves once nothing changes anymore. `retry` runs at first, and after changes. */
  async settle(retry?: () => Promise<void>): Promise<void> {
    const { world } = this;
    for (this.#changedMs = world.elapsedMs; world.elapsedMs - this.#changedMs < this.#quietMs;) {
      if (world.elapsedMs > RUN_MS_MAX)
        return void this.doubts.push(doubt('unstable', '', 'pods still change after four hours'));
      if (world.elapsedMs - this.#changedMs < 2 * TICK_MS) await retry?.();
      await sleep(world.nature.clock, TICK_MS);
    }
  }

  stopNodes(names: readonly string[]): void {
    for (const { metadata, spec } of this.state.stopNodes(new Set(names))) {
      this.#sample(this.state.workloads.byUid.get(metadata.uid)!);
      for (const { tolerationSeconds = 0 } of spec.tolerations ?? [])
        if (tolerationSeconds <= TOLERATION_SECONDS_MAX)
          this.#quietMs = Math.max(this.#quietMs, QUIET_MS / 2 + 1_000 * tolerationSeconds);
    }
  }

  async #start(fill: (store: SnapshotStore) => Promise<unknown>): Promise<void> {
    const { world, state, controlPlane: life } = this;
    const { clock, turn } = world.nature;
    const onDurable = (type: string, entries: readonly LogEntry[]) => {
      if (this.#isLoaded) for (const entry of entries) this.#record(type, entry);
    };
    const store = new MemoryStore({ clock, turn, incarnation: 'disk', onDurable });
    await fill(store);
    this.#isLoaded = true;
    const events: EventRecorder = {
      record: ({ reason, involved, message }) => {
        if (reason === 'FailedCreate') this.createErrors.set(state.workloads.byUid.get(involved.uid), message);
        if (reason === 'Preempted') this.preempted.add(state.workloads.byUid.get(involved.uid));
      },
    };
    const [nodes, { isTroupe }] = [objectsOf<Node>(state.copy, 'nodes'), state.copy];
    const plugins = [arrivalOrder(world, nodes)];
    const { annotations } = state.of('namespaces').get(FAST_REPLACEMENT.namespace)?.metadata ?? {};
    const fastReplacement = isTroupe && annotations?.[FAST_REPLACEMENT.annotation] ? 'on' : undefined;
    const { client, heartbeats } = await startControllers({ life, store, isTroupe, fastReplacement, plugins, events });
    this.client = client;
    const keys = this.step && 'keys' in this.step ? this.step.keys : {};
    this.kubelets = new Kubelets(this.initial, state, life.clock, client, keys);
    const notReady = nodes.filter((node) => readinessOf(node) === 'False').map(({ metadata }) => metadata.name);
    const beat = () => {
      for (const name of [...state.liveNodes, ...notReady]) heartbeats.record(name);
      life.clock.after(TICK_MS, beat);
    };
    beat();
    await sleep(clock, TICK_MS); // The controllers make their first pass.
    this.#stepMs = world.elapsedMs;
  }

  #record(type: string, { kind, key, bytes }: LogEntry): void {
    if (key === undefined || !bytes) return;
    const [before, object, isDeleted] = [this.state.of(type).get(key), parseCanonical(bytes), kind === 'delete'];
    const former = this.state.workloads.byUid.get(object.metadata.uid);
    const workload = this.state.record(type, object, isDeleted);
    if (type === 'poddisruptionbudgets.policy') this.#changedMs = this.world.elapsedMs;
    if (type === 'pods') this.#notePriority(object as Pod);
    if (!workload) return;
    if (type === 'pods') this.services.recordPod(object as Pod, isDeleted);
    if (type === 'pods' && !isDeleted) this.kubelets?.observe(object as Pod);
    if (type === 'pods' && isDeleted && this.#wasAboutToGo(key, object as Pod)) return;
    if (former && former !== workload) this.#sample(former);
    if (isDeleted || former !== workload || !before || essenceOf(before) !== essenceOf(object)) this.#sample(workload);
  }

  /** Such a pod is usual right after a rollout. It serves nothing, so its end does not affect its workload. */
  #wasAboutToGo(key: string, { metadata }: Pod): boolean {
    const copied = this.initial.of('pods').get(key)?.metadata;
    if (copied?.uid !== metadata.uid || !copied.deletionTimestamp) return false;
    return Math.abs(parseTime(copied.deletionTimestamp) - parseTime(this.initial.copy.takenAt)) <= NEAR_DEADLINE_MS;
  }

  #notePriority({ spec, status }: Pod): void {
    if (spec.nodeName) return;
    this.pendingPriority = Math.max(this.pendingPriority, spec.priority ?? 0);
    if (conditionOf(status?.conditions, 'PodScheduled') || status?.nominatedNodeName)
      this.unschedulablePriority = Math.max(this.unschedulablePriority, spec.priority ?? 0);
  }

  get #seconds(): number {
    return Math.max(0, Math.round((this.world.elapsedMs - this.#stepMs) / 1_000));
  }

  #sample(workload: Workload): void {
    this.#changedMs = this.world.elapsedMs;
    this.#quietMs = Math.max(this.#quietMs, QUIET_MS + 1_000 * (workload.object?.['spec']?.minReadySeconds ?? 0));
    const ready = workload.serving.size;
    if (this.#sampled.get(workload) !== ready) this.samples.push({ workload, seconds: this.#seconds, ready });
    this.#sampled.set(workload, ready);
  }
}

/** Leaves out what controllers rewrite without any effect on pods. */
function essenceOf(object: KubeObject): string {
  if (object.kind !== 'Pod') return `${object.metadata.generation}`;
  return `${(object as Pod).spec.nodeName} ${!object.metadata.deletionTimestamp} ${readinessOf(object as Pod)}`;
}
