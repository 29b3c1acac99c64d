/**
 * Random user operations on Jobs and CronJobs. Their containers exit by themselves, and some fail (`sim-machine.ts`).
 */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { SetWorld } from './set-user.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';

const MERGE_PATCH = 'application/merge-patch+json';
const JOBS = ['sum', 'load'] as const;
const CRON_JOBS = ['tick', 'tock'] as const;
const POLICIES = ['Allow', 'Forbid', 'Replace'] as const;

type Kind = 'jobs' | 'cronjobs';

/** Whether a pod belongs to one of these users' Jobs, judging by its name. */
export const isOfJob = (pod: string): boolean => /^(sum|load|tick|tock|nightly)-/.test(pod);

export class JobUser {
  readonly actions: readonly (readonly [weight: number, action: () => Promise<void>])[] = [
    [7, () => this.#createJob()],
    [3, () => this.#patchOne('jobs', { parallelism: this.random.between(0, 3) })],
    [3, () => this.#patchOne('jobs', { suspend: this.random.chance(0.5) })],
    [2, () => this.#deleteOne('jobs')],
    [3, () => this.#createCronJob()],
    [1, () => this.#patchOne('cronjobs', { suspend: this.random.chance(0.4) })],
    [1, () => this.#deleteOne('cronjobs')],
  ];

  constructor(
    private readonly world: SetWorld,
    private readonly random: SeededRandom,
  ) {}

  async #createJob(): Promise<void> {
    const spec = { ...this.#jobSpec(this.random.pick(['100ms', '1s', '3s'])), suspend: this.random.chance(0.1) };
    await this.#create('jobs', { kind: 'Job', metadata: { name: this.random.pick(JOBS) }, spec });
  }

  #jobSpec(lasts: string) {
    const { random } = this;
    const isIndexed = random.chance(0.5);
    const requests = { cpu: '10m', memory: '16Mi' };
    return {
      parallelism: random.between(1, 3),
      ...((isIndexed || random.chance(0.7)) && { completions: random.between(1, 4) }),
      ...(isIndexed && { completionMode: 'Indexed', ...(random.chance(0.3) && { backoffLimitPerIndex: 1 }) }),
      ...(random.chance(0.7) && { backoffLimit: random.between(0, 2) }),
      ...(random.chance(0.4) && { ttlSecondsAfterFinished: random.pick([0, 2, 8]) }),
      ...(random.chance(0.3) && { podReplacementPolicy: 'Failed' }),
      template: {
        metadata: { annotations: { 'simulated.troupe.dev/exit-after': lasts } },
        spec: {
          containers: [{ name: 'main', image: 'demo:1', resources: { requests } }],
          restartPolicy: random.pick(['Never', 'Never', 'OnFailure']),
          terminationGracePeriodSeconds: random.pick([1, 5]),
        },
      },
    };
  }

  async #createCronJob(): Promise<void> {
    const { random } = this;
    await this.createCronJob(random.pick(CRON_JOBS), random.pick(POLICIES), random.chance(0.3));
  }

  /** Creates a CronJob that runs every minute. If `isLong`, a run lasts until the next is due. */
  async createCronJob(name: string, concurrencyPolicy: (typeof POLICIES)[number], isLong: boolean): Promise<void> {
    const { random } = this;
    const spec = {
      schedule: '* * * * *',
      concurrencyPolicy,
      ...(random.chance(0.3) && { startingDeadlineSeconds: 40 }),
      ...(random.chance(0.3) && { successfulJobsHistoryLimit: random.between(0, 1) }),
      jobTemplate: { spec: this.#jobSpec(isLong ? '70s' : '1s') },
    };
    await this.#create('cronjobs', { kind: 'CronJob', metadata: { name }, spec });
  }

  async #create(kind: Kind, object: object): Promise<void> {
    const path = `/apis/batch/v1/namespaces/${this.random.pick(this.world.namespaces)}/${kind}`;
    const body = { apiVersion: 'batch/v1', ...object };
    this.world.wrote(`${kind}.batch`, await this.world.request('POST', path, body));
  }

  /** Picks any existing object of the kind, including Jobs created by CronJobs. */
  #one(kind: Kind): KubeObject['metadata'] | undefined {
    const there = [...this.world.current(`${kind}.batch`).values()];
    return there.length > 0 ? this.random.pick(there).object!.metadata : undefined;
  }

  async #patchOne(kind: Kind, spec: object): Promise<void> {
    const metadata = this.#one(kind);
    if (metadata) await this.#patch(kind, metadata, spec);
  }

  async #patch(kind: Kind, metadata: KubeObject['metadata'], spec: object): Promise<void> {
    this.world.wrote(`${kind}.batch`, await this.world.request('PATCH', pathOf(kind, metadata), { spec }, MERGE_PATCH));
  }

  async #deleteOne(kind: Kind): Promise<void> {
    const metadata = this.#one(kind);
    if (!metadata) return;
    this.world.deletes(metadata.uid);
    const propagationPolicy = this.random.pick(['Background', 'Background', 'Foreground', 'Orphan']);
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy };
    await this.world.request('DELETE', pathOf(kind, metadata), body);
  }

  /** Resumes all Jobs and CronJobs after the fault phase. Returns true once none is paused. */
  async mend(): Promise<boolean> {
    let isDone = true;
    for (const kind of ['jobs', 'cronjobs'] as const) {
      for (const { object } of Array.from(this.world.current(`${kind}.batch`).values())) {
        const { metadata, spec } = object!;
        if (!spec.suspend && spec.parallelism !== 0) continue;
        isDone = false;
        await this.#patch(kind, metadata, { suspend: false, ...(spec.parallelism === 0 && { parallelism: 1 }) });
      }
    }
    return isDone;
  }
}

const pathOf = (kind: Kind, { namespace, name }: KubeObject['metadata']): string =>
  `/apis/batch/v1/namespaces/${namespace}/${kind}/${name}`;
