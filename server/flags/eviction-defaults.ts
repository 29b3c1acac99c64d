/** The default eviction thresholds, by the command that runs the agent. */
export const evictionDefaults = {
  /** A laptop's disk is often nearly full, and its user manages that. */
  up: 'memory.available<100Mi,nodefs.available<1Gi,imagefs.available<1Gi',
  /** The kubelet's defaults. */
  node: 'memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%',
} as const;
