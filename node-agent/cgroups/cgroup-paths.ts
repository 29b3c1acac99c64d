/** Where Docker keeps a pod's containers below the machine's root of cgroups. Pure. */

/** systemd's slices nest by the dashes in their names: `a-b.slice` lies in `a.slice`. */
export function podFolder(parent: string): string {
  if (!parent.endsWith('.slice')) return parent;
  const parts = parent.slice(0, -'.slice'.length).split('-');
  return parts.map((_, i) => `/${parts.slice(0, i + 1).join('-')}.slice`).join('');
}

export const containerFolder = (parent: string, id: string): string =>
  `${podFolder(parent)}/${parent.endsWith('.slice') ? `docker-${id}.scope` : id}`;
