/**
 * Tells Node where the bundle's chunks are. For each of a server's thousands of imports, Node would otherwise search
 * for the file and its package, which takes a seventh of the start.
 */
import { registerHooks } from 'node:module';

/** `entryUrl` is that of the running entry point. Outside the bundle, nothing changes. */
export function resolveChunksDirectly(entryUrl: string): void {
  const directory = new URL('.', entryUrl).href;
  if (!directory.endsWith('/bundle/')) return;
  registerHooks({
    resolve(specifier, context, next) {
      if (!specifier.startsWith('./') || !context.parentURL?.startsWith(directory)) return next(specifier, context);
      return { url: directory + specifier.slice('./'.length), format: 'module', shortCircuit: true };
    },
  });
}
