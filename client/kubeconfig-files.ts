/** The kubeconfig of every command that uses the API. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type ClusterFlags, findCluster } from './find-cluster.js';

let advice = 'use --data DIR or KUBECONFIG to select a cluster';

/** Sets the end of the error for a missing kubeconfig. Only commands can list the clusters that run. */
export function setMissingClusterAdvice(text: string): void {
  advice = text;
}

/** Throws one line if there is no cluster, or none of its kubeconfigs exists. */
export function requireKubeconfigFiles(flags: ClusterFlags): readonly string[] {
  const files = findCluster(flags)?.kubeconfigs;
  if (!files) throw new Error(`no cluster found: ${advice}`);
  if (files.some((name) => existsSync(name))) return files;
  throw new Error(`kubeconfig ${files.join(path.delimiter)} not found: ${advice}`);
}
