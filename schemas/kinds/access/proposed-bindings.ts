/**
 * The Secret of a cluster whose upgrade began to enforce access rules. It has roles and bindings for the requests that
 * are now denied, and is reported as a problem until an administrator deletes it.
 */
export const PROPOSED_BINDINGS = {
  namespace: 'kube-system',
  name: 'troupe-proposed-bindings',
  key: 'bindings',
} as const;
