/**
 * Speeds up module loading. It is preloaded into each test file's process, which would otherwise spend a third of its
 * time loading mostly the same sources.
 */
import { enableCompileCache, registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import './freeze-caches.js';
import './lazy-source-maps.js';
import { recordTimesAtExit } from './record-times.js';

const buildFolder = new URL('../../', import.meta.url);
// Compiled files import each other by full relative paths, so Node need not search for the file and its package.
registerHooks({
  resolve(specifier, { parentURL }, next) {
    if (/^file:.*\.test\.m?js$/.test(specifier)) recordTimesAtExit(specifier);
    if (!specifier.startsWith('.') || !parentURL?.startsWith(buildFolder.href)) return next(specifier);
    return { url: new URL(specifier, parentURL).href, format: 'module', shortCircuit: true };
  },
});
enableCompileCache(fileURLToPath(new URL('.test-cache', buildFolder)));
