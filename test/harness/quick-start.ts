/** Comes before each test file, which has a process of its own: five hundred of them load mostly the same sources, and spend a third of their time on that. */
import { enableCompileCache, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';

const buildFolder = new URL('../../', import.meta.url);
// Compiled files import each other by full relative paths, so Node need not search for the file and its package.
registerHooks({
  resolve(specifier, { parentURL }, next) {
    if (!specifier.startsWith('.') || !parentURL?.startsWith(buildFolder.href)) return next(specifier);
    return { url: new URL(specifier, parentURL).href, format: 'module', shortCircuit: true };
  },
});
enableCompileCache(fileURLToPath(new URL('.test-cache', buildFolder)));
