/** The kubeconfig of every command that uses the API. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type ClusterFlags, type FoundCluster, findCluster } from './find-cluster.js';

let advice = 'use --data DIR or KUBECONFIG to select a cluster';

/** Sets the end of the error for a missing kubeconfig. Only commands can list the clusters that run. */
export function setMissingClusterAdvice(text: string): void {
  advice = text;
}

/** Throws one line if there is no cluster, or none of its kubeconfigs exists. */
export function requireKubeconfig(flags: ClusterFlags): FoundCluster {
  const found = findCluster(flags);
  if (!found) throw new Error(`no cluster found: ${advice}`);
  if (found.kubeconfigs.some((name) => existsSync(name))) return found;
  throw new Error(`kubeconfig ${found.kubeconfigs.join(path.delimiter)} not found: ${advice}`);
}

/** Whether the user has named the files themselves, and not just a directory in which they are. */
export function isNamedKubeconfig({ kubeconfigs }: FoundCluster, flags: ClusterFlags): boolean {
  if (flags.kubeconfig !== undefined) return true;
  const named = (process.env['KUBECONFIG'] ?? '').split(path.delimiter).filter(Boolean);
  return kubeconfigs.every((file) => named.some((one) => path.resolve(one) === path.resolve(file)));
}
