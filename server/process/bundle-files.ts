/** Lists the files of the current bundle. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

const bundle = path.join('build', 'bundle');
/** The main entry point, and those of the child process and the threads that it starts. */
const entries = ['main.js', 'root-worker.js', 'lease-worker.js', 'log-worker.js'];

/**
 * Returns the chunks reachable from the entry points, relative to `root`. The directory may also hold chunks of earlier
 * bundles, for servers that are still running.
 */
export function bundleFiles(root: string): readonly string[] {
  const used = new Set(entries);
  for (const name of used) {
    const text = readFileSync(path.join(root, bundle, name), 'utf8');
    for (const [, other] of text.matchAll(/["']\.\/([\w.-]+\.js)["']/g))
      if (existsSync(path.join(root, bundle, other!))) used.add(other!);
  }
  return [...used].map((name) => path.join(bundle, name));
}
