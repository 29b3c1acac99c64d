/** Judges the services of a running deployment from the watched pods, ReplicaSets, Services and Events. */
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Condition, Event, KubeObject, Pod } from '../../schemas/meta/object.js';
import { UNDECLARED_VOLUME } from '../../schemas/stacks/container-options.js';
import type { Project, Service } from '../project.js';
import type { Docker } from './docker-command.js';
import type { ServicePlan } from './plan.js';
import { lasting, podState, type State, starting } from './pod-state.js';
import { currentOwner, hasCondition, isCurrent, isTerminating, serviceOf, wantedPods } from './stack-objects.js';
import type { WatchedObjects } from './watched-objects.js';

export interface ServiceState extends State {
  /** All its containers have started, whatever became of them. */
  readonly isStarted: boolean;
}

/** For a controller that retries, and for a load balancer's address. */
const GRACE_MS = 5_000;

const restartsOf = (pod: Pod): number => pod.status?.containerStatuses?.[0]?.restartCount ?? 0;

function hasStarted({ status }: Pod): boolean {
  const { state, lastState } = status?.containerStatuses?.[0] ?? {};
  return (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined;
}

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
  ) {
    const pods = watched.list<Pod>('Pod');
    this.#earlierRestarts = new Map(pods.map((pod) => [pod.metadata.uid, restartsOf(pod)]));
    for (const { metadata, status } of pods) if (status?.phase === 'Failed') this.#ignored.add(metadata.uid);
  }

  /** Returns the pods that an earlier deployment left in a back-off, and ignores them from now on. */
  takeStuckPods(name: string, workload: KubeObject): Pod[] {
    const stuck = this.#podsOf(name, workload).current.filter(
      (pod) => this.#earlierRestarts.has(pod.metadata.uid) && this.#podState(name, pod).isStuck,
    );
    for (const { metadata } of stuck) this.#ignored.add(metadata.uid);
    return stuck;
  }

  /** `applied` is the server's response to the write, which the watch may not have reported yet. */
  stateOf(service: ServicePlan, applied: KubeObject): ServiceState {
    const latest = this.watched.latest(applied);
    const isNewer = latest && (latest.metadata.generation ?? 0) >= (applied.metadata.generation ?? 0);
    const workload = isNewer ? latest : applied;
    const pods = this.#podsOf(service.name, workload);
    const wanted = wantedPods(workload);
    const isStarted = hasCondition(workload, 'Complete') || pods.current.filter(hasStarted).length >= (wanted ?? 1);
    if (latest ? isTerminating(latest) : this.#ageMs(`${applied.metadata.uid} missing`) > GRACE_MS * 12)
      return { phase: 'failed', detail: 'was deleted during the deployment', isStarted };
    if (hasCondition(workload, 'Complete')) return { phase: 'completed', detail: 'completed', isStarted };
    const states = pods.current.map((pod) => this.#podState(service.name, pod));
    return { ...(this.#problemOf(workload, states) ?? this.#progressOf(service, workload, pods, states)), isStarted };
  }

  /** Returns what the nodes report about data that the service's pods do not keep. */
  volumeWarningsOf(name: string, workload: KubeObject): string[] {
    const { current } = this.#podsOf(name, this.watched.latest(workload) ?? workload);
    const events = current.flatMap((pod) => this.#eventsOf(pod)).filter(({ reason }) => reason === UNDECLARED_VOLUME);
    return [...new Set(events.map(({ message }) => `${name}: ${message}`))];
  }

  #problemOf(workload: KubeObject, states: readonly State[]): State | undefined {
    const failed = states.find(({ phase }) => phase === 'failed');
    const jobFailure = conditionOf<Condition>(workload['status']?.conditions, 'Failed');
    if (jobFailure?.status === 'True')
      return failed ?? lasting(this.#ageMs(`${workload.metadata.uid} failed`), 500, `failed: ${jobFailure.message}`);
    // A Job that retries with new pods has not failed until it gives up.
    const isRetrying = failed?.log?.pod.status?.phase === 'Failed' && workload['spec'].backoffLimit > 0;
    if (failed && isRetrying && states.filter(({ phase }) => phase === 'failed').length < 3) return undefined;
    return failed ?? states.find(({ phase }) => phase === 'finished');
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
    const done = states.filter(({ phase }) => phase === 'ready' || phase === 'completed');
    const count = wanted > 1 ? ` (${done.length}/${wanted})` : '';
    const pending = states.find(({ phase }) => phase === 'starting');
    if (pending) return { ...pending, detail: pending.detail + count };
    const refusal = states.length < wanted ? this.#eventsOf(owner).at(-1) : undefined;
    if (refusal?.reason === 'FailedCreate' && !this.#isMakingRoom())
      return lasting(this.#ageMs(`${uid} refused`), GRACE_MS, `cannot create its pods: ${refusal.message}`);
    if (done.length < wanted) return starting(old.length > 0 ? 'stopping its old pods' : `starting${count}`);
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

  #podsOf(name: string, workload: KubeObject): { owner: KubeObject | undefined; current: Pod[]; old: Pod[] } {
    const owner = currentOwner(workload, this.watched.list('ReplicaSet'));
    const all = this.watched
      .list<Pod>('Pod')
      .filter((pod) => serviceOf(pod) === name && !this.#ignored.has(pod.metadata.uid));
    const current = all.filter((pod) => isCurrent(pod, owner) && !isTerminating(pod));
    const isActive = ({ status }: Pod) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed';
    return { owner, current, old: all.filter((pod) => !current.includes(pod) && isActive(pod)) };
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
