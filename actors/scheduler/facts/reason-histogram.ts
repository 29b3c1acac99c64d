/** Formats reasons with their node counts, sorted as in Kubernetes: `1 Insufficient memory, 3 Insufficient cpu`. */
export function histogram(reasons: Readonly<Record<string, number>>): string {
  const counted = Object.entries(reasons).filter(([, nodes]) => nodes > 0);
  return counted
    .map(([reason, nodes]) => `${nodes} ${reason}`)
    .sort((a, b) => (a < b ? -1 : 1))
    .join(', ');
}
