/** Computes the cgroup paths that the engines use for pods and containers, relative to the cgroup root. Pure. */

/** Returns a pod's cgroup path. Dashes in systemd slice names denote nesting: `a-b.slice` is inside `a.slice`. */
export function podCgroupPath(parent: string): string {
  if (!parent.endsWith('.slice')) return parent;
  const parts = parent.slice(0, -'.slice'.length).split('-');
  return parts.map((_, i) => `/${parts.slice(0, i + 1).join('-')}.slice`).join('');
}

export function containerCgroupPath(parent: string, id: string, runtimeName = 'docker'): string {
  const isPodman = runtimeName === 'podman';
  if (parent.endsWith('.slice')) return `${podCgroupPath(parent)}/${isPodman ? 'libpod' : 'docker'}-${id}.scope`;
  return `${parent}/${isPodman ? 'libpod-' : ''}${id}`;
}
