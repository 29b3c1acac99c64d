/** Enables Node's compile cache, which makes the next start faster. */
import { accessSync, constants } from 'node:fs';
import { enableCompileCache, flushCompileCache } from 'node:module';
import path from 'node:path';

/** Node writes the cache only at a normal exit, which a server may never reach, so it is flushed after startup. */
const flushAfterMs = 5_000;

/**
 * These stay on small machines for months. The cache's buffers leave 3 MB of holes in the C library's heap, which is
 * worth more there than a few tenths of a second at the start.
 */
const UNCACHED: readonly string[] = ['up', 'node', 'run'];

export function useCompileCache(buildDirectory: string, command: string): void {
  const directory = UNCACHED.includes(command) ? undefined : cacheDirectory(buildDirectory);
  if (directory === undefined) return;
  enableCompileCache(directory);
  setTimeout(flushCompileCache, flushAfterMs).unref();
}

/** Prefers the build directory, then the user's cache directory. Undefined if neither is available. */
function cacheDirectory(buildDirectory: string): string | undefined {
  if (isWritable(buildDirectory)) return path.join(buildDirectory, '.compile-cache');
  const { XDG_CACHE_HOME: cache, HOME: home } = process.env;
  const userCache = cache || (home && path.join(home, '.cache'));
  return userCache ? path.join(userCache, 'troupe') : undefined;
}

function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
