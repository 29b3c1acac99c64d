/** Locates a sandbox's network namespace. */
import { readdirSync, statSync } from 'node:fs';
import type { NetworkNamespace } from '../containers/pod-interfaces.js';

/** Returns the file that `nsenter --net` takes. */
export const namespaceFileOf = (namespace: NetworkNamespace): string =>
  typeof namespace === 'number' ? `/proc/${namespace}/ns/net` : namespace;

function identityOf(namespace: NetworkNamespace): string | undefined {
  try {
    const { dev, ino } = statSync(namespaceFileOf(namespace));
    return `${dev} ${ino}`;
  } catch {
    return undefined; // The process has exited, or the sandbox was stopped.
  }
}

/** Returns a process in the namespace, if it has any. `likely` is tried first, which saves a search of all processes. */
export function findProcessIn(namespace: NetworkNamespace, likely?: number): number | undefined {
  if (typeof namespace === 'number') return namespace;
  const wanted = identityOf(namespace);
  if (wanted === undefined) return undefined;
  if (likely !== undefined && identityOf(likely) === wanted) return likely;
  return readdirSync('/proc')
    .map(Number)
    .find((pid) => pid > 0 && identityOf(pid) === wanted);
}
