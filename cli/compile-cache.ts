/** What V8 has compiled is kept between starts, which makes the next one faster. */
import { accessSync, constants } from 'node:fs';
import { enableCompileCache, flushCompileCache, registerHooks } from 'node:module';
import path from 'node:path';

/** No import follows the last files of a start, so they are saved then. */
const startIsOverMs = 5_000;

/** Node holds a copy of each file's code until it is told to save them. Told at each import, it uses the same memory again, where a start would leave 2 MB of holes. */
export function keepsCompiledCode(buildFolder: string): void {
  const folder = compileCacheFolder(buildFolder);
  if (folder === undefined) return;
  enableCompileCache(folder);
  registerHooks({
    resolve(specifier, _context, next) {
      flushCompileCache();
      return next(specifier);
    },
  });
  setTimeout(flushCompileCache, startIsOverMs).unref();
}

/** Beside the program; in the user's own cache where somebody else installed that; undefined where the user has none. */
function compileCacheFolder(buildFolder: string): string | undefined {
  if (isWritable(buildFolder)) return path.join(buildFolder, '.compile-cache');
  const { XDG_CACHE_HOME: cache, HOME: home } = process.env;
  const own = cache || (home && path.join(home, '.cache'));
  return own ? path.join(own, 'troupe') : undefined;
}

function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
