/**
 * Removes the tracking finalizer from pods whose Job is deleted or finished. Nothing else removes it, so these pods and
 * their namespace could otherwise never be deleted.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import {
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../../runtime/shards/ranking.js';
import type { View } from '../../../../runtime/views/view.js';
import { type Job, keyOf, type ObjectKey } from '../../../../schemas/meta/object.js';
import { unlessGone } from '../../write-errors.js';
import { finishOf } from './job-finish.js';
import { type JobPod, jobPodsView, RELEASE } from './job-pod.js';
import { isExternallyManaged, jobsView } from './job-workload.js';

/** Whether the pod's finalizer is orphaned. `job` is the Job with the name in the pod's controller reference. */
function isLeftBy(job: Job | undefined, { isTracked, controller }: JobPod): boolean {
  if (!isTracked) return false;
  if (!controller || job?.metadata.uid !== controller.uid) return true;
  return finishOf(job) !== undefined && !isExternallyManaged(job);
}

export class JobOrphansController implements Controller {
  readonly name = 'job-controller';
  readonly home = podsHome;
  readonly concurrency = 16;
  #pods!: View<JobPod>;
  #jobs!: View<Job>;

  async start({ views, watch, watchChanges }: ControllerContext): Promise<void> {
    [this.#pods, this.#jobs] = await Promise.all([views.of(jobPodsView), views.of(jobsView)]);
    watch(this.#pods, (pod, key) => (this.#isOrphan(pod) ? [key] : []));
    watchChanges(this.#jobs, ({ before, after }) => {
      const isOver = before?.metadata.uid !== after?.metadata.uid || (after && finishOf(after) !== undefined);
      return before && isOver ? this.#orphansOf(before) : [];
    });
  }

  #orphansOf({ metadata }: Job): readonly ObjectKey[] {
    return [...this.#pods.by('owner', metadata.uid)].filter((pod) => this.#isOrphan(pod)).map(({ key }) => key);
  }

  #isOrphan(pod: JobPod): boolean {
    const { controller, namespace } = pod;
    return isLeftBy(controller && this.#jobs.get(keyOf(namespace, controller.name)), pod);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const pod = this.#pods.get(key);
    if (!pod || !this.#isOrphan(pod) || !isLeftBy(await jobOf(pod, client), pod)) return done;
    // If a Job adopts the pod in the meantime, the finalizer must stay.
    const { uid, resourceVersion } = pod;
    const preconditions = { uid, resourceVersion };
    const message = { patchType: 'strategic', patch: RELEASE, target: '', preconditions } as const;
    await unlessGone(client.patch('pods', key, message));
    return done;
  }
}

/** Uses a fenced read, because a view cannot prove absence. */
async function jobOf({ controller, namespace }: JobPod, client: ResourceClient): Promise<Job | undefined> {
  if (!controller) return undefined;
  const key = keyOf(namespace, controller.name);
  const stored = await client.read(jobsView.type, key);
  return stored && jobsView.project(stored.object, key);
}
