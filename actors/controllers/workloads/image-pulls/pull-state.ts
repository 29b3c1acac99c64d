/** What controllers read from a pod about the images that its node pulls in advance. Pure. */
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import {
  imageRequestOf,
  PULLED_CONDITION,
  pulledMessage,
  REQUEST_ANNOTATION,
  SLOT_ANNOTATION,
} from '../../../../schemas/sites/image-pulls.js';

export interface PullState {
  /** The text of the request annotation. */
  readonly request: string | undefined;
  /** The template that the request names. */
  readonly template: string | undefined;
  /** The node has the requested images. */
  readonly isPulled: boolean;
  /** The `PullReason` of the agent's condition. */
  readonly reason: string | undefined;
  readonly hasSlot: boolean;
}

/** Returns undefined if the pod has neither the annotations nor the condition. */
export function pullStateOf(pod: Pod): PullState | undefined {
  const request = pod.metadata.annotations?.[REQUEST_ANNOTATION];
  const hasSlot = pod.metadata.annotations?.[SLOT_ANNOTATION] !== undefined;
  const condition = conditionOf(pod.status?.conditions, PULLED_CONDITION);
  if (request === undefined && !hasSlot && !condition) return undefined;
  const { images, template } = imageRequestOf(pod) ?? {};
  const isPulled = images !== undefined && condition?.status === 'True' && condition.message === pulledMessage(images);
  return { request, template, isPulled, reason: condition?.reason, hasSlot };
}
