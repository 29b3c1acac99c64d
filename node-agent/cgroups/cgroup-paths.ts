/** Computes the cgroup paths that the engines use for pods and containers, relative to the cgroup root. Pure. */

/** Returns a pod's cgroup path. Dashes in systemd slice names denote nesting: `a-b.slice` is inside `a.slice`. */
export function podCgroupPath(parent: string): string {
  if (!parent.endsWith('.slice')) return parent;
  const parts = parent.slice(0, -'.slice'.length).split('-');
  return parts.map((_, i) => `/${parts.slice(0, i + 1).join('-')}.slice`).join('');
}

/** By runtime, what precedes a container's ID in the name of its systemd scope, and of its plain cgroup. */
const PREFIXES: Readonly<Record<string, readonly [scope: string, plain: string]>> = {
  docker: ['docker-', ''],
  podman: ['libpod-', 'libpod-'],
  containerd: ['cri-containerd-', ''],
  'cri-o': ['crio-', 'crio-'],
};

export function containerCgroupPath(parent: string, id: string, runtimeName = 'docker'): string {
  const [scope, plain] = PREFIXES[runtimeName] ?? PREFIXES['docker']!;
  return parent.endsWith('.slice') ? `${podCgroupPath(parent)}/${scope}${id}.scope` : `${parent}/${plain}${id}`;
}
