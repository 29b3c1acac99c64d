/** Computes the cgroup paths that Docker uses for pods and containers, relative to the cgroup root. Pure. */

/** Returns a pod's cgroup path. Dashes in systemd slice names denote nesting: `a-b.slice` is inside `a.slice`. */
export function podCgroupPath(parent: string): string {
  if (!parent.endsWith('.slice')) return parent;
  const parts = parent.slice(0, -'.slice'.length).split('-');
  return parts.map((_, i) => `/${parts.slice(0, i + 1).join('-')}.slice`).join('');
}

export const containerCgroupPath = (parent: string, id: string): string =>
  `${podCgroupPath(parent)}/${parent.endsWith('.slice') ? `docker-${id}.scope` : id}`;
