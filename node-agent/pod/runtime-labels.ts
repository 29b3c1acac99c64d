/**
 * The labels that the agent puts on containers, in addition to the runtime's identity labels. They hold state that must
 * survive an agent restart.
 */
export const runtimeLabels = {
  /** The attempt number of the container's sandbox. Init containers run again in a new sandbox. */
  sandboxAttempt: 'io.troupe.sandbox-attempt',
  /**
   * How many times all of the pod's containers had been restarted before this one (restart-rounds.ts). Absent if never.
   */
  round: 'io.troupe.round',
  /** The image as named in the pod's spec. A container is restarted when its spec names another. */
  image: 'io.troupe.image',
  /** The resources that the container was created with (resizing.ts). */
  resources: 'io.troupe.resources',
  /** The value of status.imageID: a repository digest if there is one. */
  imageId: 'io.troupe.image-id',
  /** The readiness probe that the container's options result in (healthcheck-label.ts). */
  healthcheck: 'io.troupe.healthcheck',
  /** On a sandbox: the node resources that its pod occupies (pod-footprint.ts). */
  holding: 'io.troupe.holding',
} as const;
