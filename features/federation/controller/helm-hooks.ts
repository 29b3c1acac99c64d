/** Which of Helm's hooks a site or member may still run after they have finished elsewhere. Pure. */
import { isDeployHook } from '../../../schemas/helm/release-objects.js';
import type { Job, KubeObject } from '../../../schemas/meta/object.js';
import { finishOf } from '../../../actors/controllers/workloads/job/job-finish.js';
import type { Source } from './objects/sources.js';

const hooksOf = ({ metadata }: KubeObject): string[] =>
  (metadata.annotations?.['helm.sh/hook'] ?? '').split(',').map((hook) => hook.trim().toLowerCase());

/** Tests and the hooks of an uninstallation are left out: later, they could meet another installation. */
export const releaseHooksOf = (job: KubeObject): string[] => hooksOf(job).filter(isDeployHook);

/** Helm leaves such a Job behind by default. It must start nowhere else, because it would clean up a later installation. */
export const isFinishedDeleteHook = ({ type, object }: Pick<Source, 'type' | 'object'>): boolean =>
  type === 'jobs.batch' &&
  hooksOf(object).every((hook) => /^(pre|post)-delete$/.test(hook)) &&
  finishOf(object as Job) !== undefined;
