/**
 * Removes a rule from a compiled module as it is loaded. This affects only processes that preload a mutant (`node
 * --import`).
 */
import { registerHooks } from 'node:module';

const build = new URL('../../../../../', import.meta.url).href;

/** `find` occurs exactly once in the compiled module. */
export function replaceInModule(module: string, find: string, replace: string): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (url !== build + module) return loaded;
      const source = Buffer.from(loaded.source as Uint8Array).toString();
      if (source.split(find).length !== 2) throw new Error(`${module} does not have exactly once: ${find}`);
      return { ...loaded, source: source.replace(find, () => replace) };
    },
  });
}
