/** What the agent adds to the labels of containers beside the identity that the runtime itself keeps: all of it must survive the agent. */
export const runtimeLabels = {
  /** The sandbox's attempt that the container joined: init containers run again in a new sandbox. */
  sandboxAttempt: 'io.troupe.sandbox-attempt',
  /** How often all of the pod's containers had begun anew before it (restart-rounds.ts); absent where never. */
  round: 'io.troupe.round',
  /** The image as the pod's spec names it: a container whose spec names another is restarted. */
  image: 'io.troupe.image',
  /** Of cpu, memory and the like, what the container was created with (resizing.ts). */
  resources: 'io.troupe.resources',
  /** What status.imageID shows: a repository digest where there is one. */
  imageId: 'io.troupe.image-id',
  /** Of a sandbox: what its pod has of the machine (pod-holding.ts). */
  holding: 'io.troupe.holding',
} as const;
