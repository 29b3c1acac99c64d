/**
 * Replaces a chunk's imports of Node's own modules with `process.getBuiltinModule`. An `import` evaluates every export
 * of the module, and so loads what Node would load only on demand, such as Web Crypto and the file watchers.
 */
import { isBuiltin } from 'node:module';

interface Import {
  readonly path: string;
  readonly kind: string;
}

/** As esbuild writes them without whitespace: a default import, named imports, or both. */
const BUILTIN_IMPORT = /\bimport(?: ([\w$]+)[ ,])?(?:\{([\w$, ]*)\})?from"(node:[\w/]+)";/g;

/** `imports` are the chunk's, from esbuild. If the text seems to have others, as in a string, it stays unchanged. */
export function bindBuiltins(text: string, imports: readonly Import[]): string {
  const isBuiltinImport = ({ path, kind }: Import): boolean =>
    kind === 'import-statement' && path.startsWith('node:') && isBuiltin(path);
  const found = [...text.matchAll(BUILTIN_IMPORT)];
  if (found.length !== imports.filter(isBuiltinImport).length) return text;
  // Like imports, the bindings must exist before any of the chunk's code runs.
  return found.map(toBindings).join('') + text.replace(BUILTIN_IMPORT, '');
}

function toBindings([, whole, named, module]: RegExpExecArray): string {
  const patterns = [whole, named && `{${named.replaceAll(' as ', ':')}}`].filter(Boolean);
  return patterns.map((pattern) => `const ${pattern}=globalThis.process.getBuiltinModule("${module}");`).join('');
}
