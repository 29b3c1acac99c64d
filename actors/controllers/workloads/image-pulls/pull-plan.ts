/** Decides which outdated pods keep running until their nodes have the new template's images. Pure. */
import { hash } from 'node:crypto';
import type { PodTemplateSpec } from '../../../../schemas/meta/object.js';
import { pullableImages } from '../../../../schemas/sites/image-pulls.js';
import { isActive, type PodItem } from '../../pod-view.js';

export interface PullFacts {
  /** The nodes that pull images in advance, by name. */
  readonly prePullNodes?: ReadonlySet<string>;
}

export interface PullPlan {
  readonly template: PodTemplateSpec;
  /** The pods that the rollout must not delete yet. */
  readonly waiting: ReadonlySet<PodItem>;
  /** The waiting pods that have no request for this template yet. */
  readonly unrequested: readonly PodItem[];
  /** The waiting pods whose pull has failed. Their requests are refreshed, in case a pull secret has been added. */
  readonly failed: readonly PodItem[];
  /** The pods whose request is obsolete, as after a rollback. */
  readonly withdrawn: readonly PodItem[];
}

const ID_LENGTH = 10;

/** Covers the parts of a template that determine its request. */
export function templateId({ spec = { containers: [] } }: PodTemplateSpec): string {
  const parts = [pullableImages(spec), spec.imagePullSecrets, spec.serviceAccountName];
  return hash('sha256', JSON.stringify(parts)).slice(0, ID_LENGTH);
}

/**
 * `isReplaced` selects the pods that the rollout deletes before their replacements run. Returns undefined if there is
 * nothing to wait for or to write.
 */
export function planPulls(
  template: PodTemplateSpec,
  pods: Iterable<PodItem>,
  isReplaced: (pod: PodItem) => boolean,
  { prePullNodes }: PullFacts,
): PullPlan | undefined {
  if (!prePullNodes?.size) return undefined;
  const hasImages = pullableImages(template.spec ?? {}).length > 0;
  const needsImages = (pod: PodItem) => hasImages && prePullNodes.has(pod.nodeName) && isReplaced(pod);
  const active = [...pods].filter(isActive);
  const id = templateId(template);
  const isRequested = ({ pull }: PodItem) => pull?.template === id;
  const waiting = active.filter(
    (pod) => needsImages(pod) && pod.containersReady && !(isRequested(pod) && pod.pull?.isPulled),
  );
  const withdrawn = active.filter((pod) => pod.pull?.request !== undefined && !needsImages(pod));
  if (waiting.length + withdrawn.length === 0) return undefined;
  return {
    template,
    waiting: new Set(waiting),
    unrequested: waiting.filter((pod) => !isRequested(pod)),
    failed: waiting.filter((pod) => isRequested(pod) && pod.pull?.reason === 'PullFailed'),
    withdrawn,
  };
}

/** Whether the pod waits, judging only by its own request. For a ReplicaSet, which does not know the new template. */
export const isAwaitingImages = ({ containersReady, pull }: PodItem): boolean =>
  containersReady === true && pull?.request !== undefined && !pull.isPulled;
