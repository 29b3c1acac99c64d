/** When pods are evicted where nobody says it, by the command that runs the agent. */
export const evictionDefaults = {
  /** A laptop's disk is often nearly full, and its user sees to that himself. */
  up: 'memory.available<100Mi,nodefs.available<1Gi,imagefs.available<1Gi',
  /** A kubelet's own. */
  node: 'memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%',
} as const;
