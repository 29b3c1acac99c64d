/** Judges the services of a running deployment from the watched pods, ReplicaSets, Services and Events. */
import { assessJob } from '../../health/job-health.js';
import { hasStarted } from '../../health/container-health.js';
import { NAME_LABEL } from '../../schemas/federation/cluster-profile.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Event, KubeObject, Pod } from '../../schemas/meta/object.js';
import { PULLED_CONDITION } from '../../schemas/sites/image-pulls.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { UNDECLARED_VOLUME } from '../../schemas/stacks/container-options.js';
import type { Project, Service } from '../project.js';
import { distributedState } from './distributed-state.js';
import type { Docker } from './docker-command.js';
import type { ServicePlan } from './plan.js';
import { isUnchanged } from './plan-step.js';
import { lasting, podState, type State, starting } from './pod-state.js';
import { currentOwner, hasCondition, isCurrent, isTerminating, serviceOf, wantedPods } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import { POLL_MS, type WatchedObjects } from './watched-objects.js';
import { RUN_ONCE, runsOnce } from '../../schemas/stacks/pod-settings.js';

export interface ServiceState extends State {
  /** All its containers have started, whatever became of them. */
  readonly isStarted: boolean;
}

/** For a controller that retries, and for a load balancer's address. */
const GRACE_MS = 5_000;
/** A container that exits at once is ready for a moment, and a member's pods are only polled. */
const SETTLE_MS = POLL_MS + 500;
/** Bounds the work per change in a large fleet. A few pods are enough to explain a failure. */
const JUDGED_PODS_MAX = 50;

const restartsOf = (pod: Pod): number => pod.status?.containerStatuses?.[0]?.restartCount ?? 0;

const placeOf = ({ metadata, spec }: Pod): string | undefined =>
  metadata.annotations?.[NAME_LABEL] ?? metadata.labels?.[SITE_LABEL] ?? spec.nodeName;

const hasPodStarted = ({ status }: Pod): boolean => hasStarted(status?.containerStatuses?.[0]);

export class ServiceObserver {
  readonly #earlierRestarts: ReadonlyMap<string, number>;
  readonly #ignored = new Set<string>();
  readonly #checksByImage = new Map<string, Service['healthcheck']>();
  readonly #firstSeenMs = new Map<string, number>();

  /** Call before the first write, once the pods are listed. */
  constructor(
    private readonly watched: WatchedObjects,
    private readonly project: Project,
    private readonly docker: Docker,
    /** The namespace is for sites or members. */
    private readonly isDistributed: boolean,
  ) {
    const pods = watched.list<Pod>('Pod');
    this.#earlierRestarts = new Map(pods.map((pod) => [pod.metadata.uid, restartsOf(pod)]));
    for (const { metadata, status } of pods) if (status?.phase === 'Failed') this.#ignored.add(metadata.uid);
  }

  /** Returns the pods that an earlier deployment left in a back-off, and ignores them from now on. */
  takeStuckPods(service: ServicePlan, workload: KubeObject): Pod[] {
    const { name } = service;
    const stuck = this.#podsOf(service, workload).current.filter(
      (pod) => this.#earlierRestarts.has(pod.metadata.uid) && this.#podState(name, pod).isStuck,
    );
    for (const { metadata } of stuck) this.#ignored.add(metadata.uid);
    return stuck;
  }

  /** Returns the pods whose restart policy differs from their workload's. A change of `restart` does not replace them. */
  podsWithOldPolicy(service: ServicePlan, workload: KubeObject): Pod[] {
    if (this.isDistributed || workload.metadata.annotations?.[RUN_ONCE] === undefined) return [];
    return this.watched
      .list<Pod>('Pod')
      .filter((pod) => serviceOf(pod) === service.name && !isTerminating(pod) && runsOnce(pod) !== runsOnce(workload));
  }

  /** `applied` is the server's response to the write, which the watch may not have reported yet. */
  stateOf(service: ServicePlan, applied: KubeObject): ServiceState {
    const latest = this.watched.latest(applied);
    const isNewer = latest && (latest.metadata.generation ?? 0) >= (applied.metadata.generation ?? 0);
    const workload = isNewer ? latest : applied;
    const pods = this.#podsOf(service, workload);
    const wanted = wantedPods(workload);
    const isStarted = hasCondition(workload, 'Complete') || pods.current.filter(hasPodStarted).length >= (wanted ?? 1);
    if (latest ? isTerminating(latest) : this.#ageMs(`${applied.metadata.uid} missing`) > GRACE_MS * 12)
      return { phase: 'failed', detail: 'was deleted during the deployment', isStarted };
    if (hasCondition(workload, 'Complete')) return { phase: 'completed', detail: 'completed', isStarted };
    if (runsOnce(workload) && workload['spec'].replicas === 0 && applied['spec'].replicas > 0)
      return { phase: 'finished', detail: 'exited with code 0', isStarted: true };
    const pullFailure = this.#pullFailureOf(service, workload, [...pods.old, ...pods.current]);
    if (pullFailure) return { ...pullFailure, isStarted: false };
    if (this.isDistributed) return this.#distributedStateOf(service, workload, pods.current);
    const states = pods.current.map((pod) => this.#podState(service.name, pod));
    return { ...(this.#problemOf(workload, states) ?? this.#progressOf(service, workload, pods, states)), isStarted };
  }

  /** Returns what the nodes report about data that the service's pods do not keep. */
  volumeWarningsOf(service: ServicePlan, workload: KubeObject): string[] {
    const { current } = this.#podsOf(service, this.watched.latest(workload) ?? workload);
    const events = current.flatMap((pod) => this.#eventsOf(pod)).filter(({ reason }) => reason === UNDECLARED_VOLUME);
    return [...new Set(events.map(({ message }) => `${service.name}: ${message}`))];
  }

  /** The status decides when the service is ready. The pods explain a delay, and reveal a failure early. */
  #distributedStateOf(service: ServicePlan, workload: KubeObject, pods: readonly Pod[]): ServiceState {
    const { isUpdated, ...state } = distributedState(workload, service.mustComplete);
    const isStarted = state.phase === 'ready' || (isUpdated && pods.length > 0 && pods.every(hasPodStarted));
    const keyOf = (phase: string) => `${workload.metadata.uid} distributed ${phase}`;
    for (const phase of ['ready', 'failed']) if (phase !== state.phase) this.#firstSeenMs.delete(keyOf(phase));
    const ageMs = this.#ageMs(keyOf(state.phase));
    const suspects = pods.filter((pod) => !hasCondition(pod, 'Ready') || restartsOf(pod) > 0).slice(0, JUDGED_PODS_MAX);
    const states = suspects.map((pod) => {
      const { detail, ...own } = this.#podState(service.name, pod);
      // Its site may be going offline, or another member may win the replica.
      return { ...own, phase: pod.spec.nodeName ? own.phase : 'starting', detail: `${detail} (in ${placeOf(pod)})` };
    });
    const problem = this.#problemOf(workload, states);
    if (problem) return { ...problem, isStarted };
    if (state.phase === 'failed') return { ...lasting(ageMs, GRACE_MS, state.detail), isStarted };
    // The status has skipped any other pod that is not ready, because it is offline.
    const pending = states.find(
      ({ phase }, index) =>
        phase === 'starting' && (state.phase !== 'ready' || hasCondition(suspects[index]!, 'Ready')),
    );
    if (pending) return { ...pending, isStarted };
    if (state.phase === 'ready') {
      const isSettled = ageMs >= SETTLE_MS || isUnchanged(service.workloadStep);
      return { ...(isSettled ? (this.#balancerState(service) ?? state) : starting('starting')), isStarted };
    }
    // A Job has no condition Propagated.
    const warning = this.#eventsOf(workload).findLast(({ type }) => type === 'Warning')?.message;
    return { ...(workload.kind === 'Job' && warning ? starting(warning) : state), isStarted };
  }

  /** In a site, the old pod stays until its node has the new image, so no new pod would show that the pull fails. */
  #pullFailureOf({ workloadStep }: ServicePlan, workload: KubeObject, pods: readonly Pod[]): State | undefined {
    const { image = '' } = templateOf(workload).spec!.containers[0]!;
    for (const pod of pods) {
      const { reason, message = '' } = conditionOf(pod.status?.conditions, PULLED_CONDITION) ?? {};
      if (reason !== 'PullFailed' || !message.includes(`"${image}"`) || !hasCondition(pod, 'Ready')) continue;
      const detail = `cannot pull ${image}: ${message} (in ${placeOf(pod)})`;
      // The failure of an earlier deployment remains until the node tries again.
      const graceMs = isUnchanged(workloadStep) ? Infinity : GRACE_MS;
      return lasting(this.#ageMs(`${pod.metadata.uid} pull`), graceMs, detail);
    }
    return undefined;
  }

  #problemOf(workload: KubeObject, states: readonly State[]): State | undefined {
    const failed = states.find(({ phase }) => phase === 'failed');
    const job = workload.kind === 'Job' ? assessJob(workload) : undefined;
    if (job?.rollout === 'failed')
      return failed ?? lasting(this.#ageMs(`${workload.metadata.uid} failed`), 500, `failed: ${job.message}`);
    // A Job that retries with new pods has not failed until it gives up.
    const isRetrying = failed?.log?.pod.status?.phase === 'Failed' && workload['spec'].backoffLimit > 0;
    if (failed && isRetrying && states.filter(({ phase }) => phase === 'failed').length < 3) return undefined;
    const isOver = this.isDistributed || states.length >= (wantedPods(workload) ?? 1);
    return failed ?? (isOver && states.every(({ phase }) => phase === 'finished') ? states[0] : undefined);
  }

  #progressOf(
    service: ServicePlan,
    workload: KubeObject,
    { owner, old }: { owner: KubeObject | undefined; old: readonly Pod[] },
    states: readonly State[],
  ): State {
    const wanted = wantedPods(workload);
    const { uid } = workload.metadata;
    if (wanted === undefined) return starting('starting');
    if (wanted === 0 && workload.kind === 'DaemonSet')
      return lasting(this.#ageMs(`${uid} no nodes`), GRACE_MS, 'has no node that meets its constraints');
    const done = states.filter(({ phase }) => phase !== 'starting' && phase !== 'failed');
    const count = wanted > 1 ? ` (${done.length}/${wanted})` : '';
    const pending = states.find(({ phase }) => phase === 'starting');
    if (pending) return { ...pending, detail: pending.detail + count };
    const refusal = states.length < wanted ? this.#eventsOf(owner).at(-1) : undefined;
    if (refusal?.reason === 'FailedCreate' && !this.#isMakingRoom())
      return lasting(this.#ageMs(`${uid} refused`), GRACE_MS, `cannot create its pods: ${refusal.message}`);
    if (done.length < wanted && workload['spec'].paused === true)
      return lasting(this.#ageMs(`${uid} paused`), GRACE_MS, 'is paused: `kubectl rollout resume` continues it');
    if (done.length < wanted) return starting(old.some(isTerminating) ? 'stopping its old pods' : `starting${count}`);
    if (service.mustComplete && wanted > 0) return starting('running to completion');
    if (workload.kind !== 'Job' && (done.length > wanted || old.some((pod) => !isTerminating(pod))))
      return starting('stopping its old pods');
    const ready = done.find(({ phase }) => phase === 'ready');
    if (!ready && wanted > 0) return starting('running to completion');
    return this.#balancerState(service) ?? { phase: 'ready', detail: ready ? ready.detail + count : 'has no replicas' };
  }

  /** A cluster without load balancers never assigns an address, so only a reported error is a failure. */
  #balancerState({ ports }: ServicePlan): State | undefined {
    const names = ports.filter(({ via }) => via === 'LoadBalancer').map(({ serviceName }) => serviceName);
    const pending = this.watched
      .list('Service')
      .find(({ metadata, status }) => names.includes(metadata.name) && !status?.loadBalancer?.ingress?.length);
    if (!pending) return undefined;
    const ageMs = this.#ageMs(`${pending.metadata.uid} pending`);
    const error = this.#eventsOf(pending).findLast(({ reason }) => reason === 'SyncLoadBalancerFailed');
    if (error) return lasting(ageMs, GRACE_MS, `cannot publish its ports: ${error.message}`);
    return ageMs < GRACE_MS ? starting('waiting for a load balancer address') : undefined;
  }

  #podsOf(service: ServicePlan, workload: KubeObject): { owner: KubeObject | undefined; current: Pod[]; old: Pod[] } {
    const owner = currentOwner(workload, this.watched.list('ReplicaSet'));
    const all = this.watched
      .list<Pod>('Pod')
      .filter((pod) => serviceOf(pod) === service.name && !this.#ignored.has(pod.metadata.uid));
    const isWanted = this.isDistributed
      ? this.#compileDistributedTest(service, workload)
      : (pod: Pod) => isCurrent(pod, owner);
    const current = all.filter((pod) => isWanted(pod) && !isTerminating(pod));
    const isActive = ({ status }: Pod) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
    return { owner, current, old: all.filter((pod) => !current.includes(pod) && isActive(pod)) };
  }

  /**
   * The pods of copies do not show their version. Earlier pods count only if the workload is unchanged and not ready,
   * because an offline location keeps the last state of its pods.
   */
  #compileDistributedTest({ workloadStep }: ServicePlan, workload: KubeObject): (pod: Pod) => boolean {
    const isDown = !hasCondition(workload, 'Complete') && distributedState(workload, false).phase !== 'ready';
    return ({ metadata }) => (isDown && isUnchanged(workloadStep)) || !this.#earlierRestarts.has(metadata.uid);
  }

  #podState(name: string, pod: Pod): State {
    return podState(pod, {
      service: this.project.services[name]!,
      inheritedCheck: () => this.#checkOf(pod.spec.containers[0]!.image!),
      events: this.#eventsOf(pod).filter(({ reason }) => reason !== UNDECLARED_VOLUME),
      earlierRestarts: this.#earlierRestarts.get(pod.metadata.uid),
      ageMs: (key) => this.#ageMs(key),
      isMakingRoom: this.#isMakingRoom(),
    });
  }

  /** The first call inspects the image in the background. This machine may have neither the image nor Docker. */
  #checkOf(image: string): Service['healthcheck'] {
    if (!this.#checksByImage.has(image)) {
      this.#checksByImage.set(image, undefined);
      this.docker.inspect(image).then(
        (local) => this.#checksByImage.set(image, local?.healthcheck),
        () => {},
      );
    }
    return this.#checksByImage.get(image);
  }

  #isMakingRoom(): boolean {
    return this.watched.list('Pod').some(isTerminating);
  }

  /** Timestamps have whole seconds. Events of the same second stay in the order of their arrival. */
  #eventsOf(object: KubeObject | undefined): Event[] {
    const timeOf = ({ lastTimestamp, metadata }: Event) => lastTimestamp ?? metadata.creationTimestamp;
    return this.watched
      .list<Event>('Event')
      .filter(({ involvedObject, reason }) => involvedObject.uid === object?.metadata.uid && reason !== 'Scheduled')
      .sort((a, b) => Number(timeOf(a) > timeOf(b)) - Number(timeOf(a) < timeOf(b)));
  }

  #ageMs(key: string): number {
    const nowMs = performance.now();
    if (!this.#firstSeenMs.has(key)) this.#firstSeenMs.set(key, nowMs);
    return nowMs - this.#firstSeenMs.get(key)!;
  }
}
