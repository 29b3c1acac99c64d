/** A model of a member's controllers, scheduler and node. A pod needs one CPU or none, and a bad image never runs. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { ModelledMember } from '../../harness/stage/modelled-member.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';

export const BAD_IMAGE = 'bad';
const JOB_MS = 20_000;
const DEADLINE_MS = 30_000;
const KINDS = ['Deployment', 'StatefulSet', 'Job', 'Pool'];

export const imageOf = ({ spec }: KubeObject): string => (spec.template?.spec ?? spec).containers[0].image;
export const isRunning = ({ status }: KubeObject): boolean => status?.phase === 'Running';
const usesCpu = ({ spec }: KubeObject): boolean => spec.containers[0].resources?.requests !== undefined;

export class MemberWorkloads {
  /** How long a pod takes to start. */
  startMs = 1_000;
  /** Whether the scheduler rejects all pods, for a reason that a bid cannot see. */
  isUnschedulable = false;
  /** Whether the controllers do nothing. */
  isPaused = false;
  onUnschedulable: (pod: KubeObject) => void = () => {};
  #cpus = 0;
  #isScheduled = false;
  #pods = 0;
  /** When each pod was bound, by name. */
  readonly #boundMs = new Map<string, number>();

  constructor(
    private readonly api: ModelledMember,
    private readonly clock: Clock,
    private readonly random: SeededRandom,
  ) {}

  setCpus(cpus: number): void {
    this.#cpus = cpus;
    const allocatable = { cpu: String(cpus), memory: '1Ti', pods: '10000' };
    this.api.put({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'node' }, status: { allocatable } });
  }

  /** Call after each change in the member. */
  wake(afterMs = this.random.between(10, 400)): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.clock.after(afterMs, () => {
      this.#isScheduled = false;
      if (this.isPaused) return;
      for (const owner of KINDS.flatMap((kind) => this.api.all(kind))) this.#reconcile(owner);
      for (const pod of this.api.all('Pod')) this.#run(pod);
    });
  }

  #reconcile(owner: KubeObject): void {
    const { kind, metadata, spec, status } = owner;
    const pods = this.api.podsOf(owner);
    if (metadata.deletionTimestamp) return this.api.remove(pods[0] ?? owner);
    if (kind === 'Job') return this.#reconcileJob(owner, pods[0]);
    const [updated, old] = [true, false].map((is) => pods.filter((pod) => (imageOf(pod) === imageOf(owner)) === is));
    const [ready, excess] = [pods.filter(isRunning).length, pods.length - (spec.replicas ?? spec.size)];
    const victims = [...pods.filter((pod) => !isRunning(pod)), ...old!, ...updated!];
    for (const pod of [...new Set(victims)].slice(0, Math.max(0, excess))) this.api.remove(pod);
    for (let i = excess; i < 0; i++) this.#create(owner);
    const replaced = old!.find((pod) => !isRunning(pod)) ?? (updated!.every(isRunning) ? old![0] : undefined);
    if (excess === 0 && replaced) this.api.remove(replaced);
    const isLate = updated!.some((pod) => !isRunning(pod) && this.#ageOf(pod) >= DEADLINE_MS);
    const reason = isLate ? 'ProgressDeadlineExceeded' : 'ReplicaSetUpdated';
    const next = {
      observedGeneration: metadata.generation,
      replicas: pods.length,
      updatedReplicas: updated!.length,
      readyReplicas: ready,
      availableReplicas: ready,
      conditions: [{ type: 'Progressing', status: isLate ? 'False' : 'True', reason, message: reason }],
    };
    this.api.put({ ...owner, status: { ...status, ...next } });
  }

  #reconcileJob(job: KubeObject, pod: KubeObject | undefined): void {
    const now = formatTime(this.clock.now());
    if (job['status']?.completionTime) return;
    if (!pod) this.#create(job);
    const startTime = job['status']?.startTime ?? now;
    const conditions = ['SuccessCriteriaMet', 'Complete'].map((type) => ({
      type,
      status: 'True',
      lastTransitionTime: now,
    }));
    const result =
      pod?.['status'].phase === 'Succeeded' ? { succeeded: 1, completionTime: now, conditions } : { active: 1 };
    this.api.put({ ...job, status: { startTime, ...result } });
  }

  #create({ apiVersion, kind, metadata: { name, namespace, uid }, spec: { template } }: KubeObject): void {
    const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
    const metadata = { name: `${name}-${++this.#pods}`, namespace, labels: template.metadata.labels, ownerReferences };
    this.api.put({ apiVersion: 'v1', kind: 'Pod', metadata, spec: template.spec, status: { phase: 'Pending' } });
  }

  #ageOf({ metadata }: KubeObject): number {
    return this.clock.monotonic() - (this.#boundMs.get(metadata.name) ?? Infinity);
  }

  #run(pod: KubeObject): void {
    if (!pod['spec'].nodeName) return this.#schedule(pod);
    const isJob = pod.metadata.ownerReferences?.[0]?.kind === 'Job';
    if (imageOf(pod) === BAD_IMAGE || this.#ageOf(pod) < this.startMs) return;
    this.api.put({ ...pod, status: { phase: isJob && this.#ageOf(pod) >= JOB_MS ? 'Succeeded' : 'Running' } });
  }

  #schedule(pod: KubeObject): void {
    const used = this.api
      .all('Pod')
      .filter((one) => one['spec'].nodeName && usesCpu(one) && one['status'].phase !== 'Succeeded');
    if (this.isUnschedulable || (usesCpu(pod) && used.length >= this.#cpus)) {
      if (!this.isUnschedulable) this.onUnschedulable(pod);
      const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
      return void this.api.put({ ...pod, status: { phase: 'Pending', conditions } });
    }
    this.#boundMs.set(pod.metadata.name, this.clock.monotonic());
    this.api.put({ ...pod, spec: { ...pod['spec'], nodeName: 'node' }, status: { phase: 'Pending' } });
    for (const ms of [this.startMs, JOB_MS, DEADLINE_MS]) this.clock.after(ms, () => this.wake());
  }
}
