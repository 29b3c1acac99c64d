/**
 * Loads an extension's file with Node's own type stripping, so that it needs no compiler and no node_modules.
 * `troupe/sdk` always resolves to this copy of the SDK, which matches the runner.
 */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire, isBuiltin, type ModuleHooks, registerHooks, stripTypeScriptTypes } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { transformSync } from 'amaro';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';
import type { Extension } from '../definitions/extension.js';
import * as sdk from '../index.js';
import { validateExtension } from '../manifests/validate-extension.js';
import { toError } from '../runner/with-deadline.js';

export const SDK_SPECIFIER = 'troupe/sdk';
const SDK_URL = 'troupe:sdk';
/** Marks the extension's own files. Each load has its own value, so that they are evaluated again. */
const OWN_FILE = /\?extension=(\d+)$/;

export interface LoadedExtension {
  readonly extension: Extension;
  /** The extension's own files without their types, by path. The first is the entry point. */
  readonly modules: ReadonlyMap<string, string>;
  /** What it imports that a copy of those files would lack, such as a package. */
  readonly dependencies: ReadonlySet<string>;
}

interface Load {
  readonly modules: Map<string, string>;
  readonly dependencies: Set<string>;
  readonly isStripped: boolean;
}

const loads = new Map<string, Load>();
const strippedByText = new Map<string, string>();
let loadCount = 0;
let hooks: ModuleHooks | undefined;

const isFile = (url: URL) => statSync(url, { throwIfNoEntry: false })?.isFile() === true;

/** Compiles enums and parameter properties, which Node.js 26 cannot. The compiler is a separate file, because it has 3 MB. */
function transformTypes(text: string): string {
  const compiler: { transformSync: typeof transformSync } = createRequire(import.meta.url)(
    'troupe/build/sdk-package/transform-types.cjs',
  );
  return compiler.transformSync(text, { mode: 'transform' }).code;
}

/** Stripping keeps line numbers, so it is tried first. */
function stripTypes(text: string, file: string): string {
  const emitWarning = Object.getOwnPropertyDescriptor(process, 'emitWarning')!;
  process.emitWarning = () => {}; // That the function is experimental.
  try {
    try {
      return stripTypeScriptTypes(text);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX') throw error;
      return transformTypes(text);
    }
  } catch (error) {
    const { message, stack = '', startLine } = error as Error & { startLine?: number };
    const line = startLine ?? /^[^\n]*:(\d+)\n/.exec(stack)?.[1];
    throw new Error(`${message.split('\n')[0]} (${file}${line ? `:${line}` : ''})`);
  } finally {
    Object.defineProperty(process, 'emitWarning', emitWarning);
  }
}

function readModule(file: string, { isStripped }: Load): string {
  const text = decodeText(readFileSync(file));
  if (isStripped || !/\.m?ts$/.test(file)) return text;
  if (!strippedByText.has(text)) strippedByText.set(text, stripTypes(text, file));
  return strippedByText.get(text)!;
}

function installHooks(): ModuleHooks {
  Object.assign(globalThis, { [Symbol.for(SDK_URL)]: sdk });
  const sdkSource = `export const { ${Object.keys(sdk).join(', ')} } = globalThis[Symbol.for('${SDK_URL}')];`;
  return registerHooks({
    resolve(specifier, context, next) {
      if (specifier === SDK_SPECIFIER) return { url: SDK_URL, shortCircuit: true };
      const [mark, id = ''] = OWN_FILE.exec(context.parentURL ?? '') ?? [];
      if (!mark || isBuiltin(specifier)) return next(specifier, context);
      // TypeScript lets `./x.js` and `./x` stand for `./x.ts`.
      const names = [specifier, specifier.replace(/\.(m?)js$/, '.$1ts'), `${specifier}.ts`, `${specifier}/index.ts`];
      const own = /^\.\.?\//.test(specifier) && names.map((name) => new URL(name, context.parentURL)).find(isFile);
      if (own && /\.(m?ts|mjs|json)$/.test(own.pathname)) return { url: own.href + mark, shortCircuit: true };
      loads.get(id)!.dependencies.add(specifier);
      return next(specifier, context);
    },
    load(url, context, next) {
      if (url === SDK_URL) return { format: 'module', source: sdkSource, shortCircuit: true };
      const load = loads.get(OWN_FILE.exec(url)?.[1] ?? '');
      if (!load) return next(url, context);
      const file = fileURLToPath(url);
      const source = readModule(file, load);
      load.modules.set(file, source);
      if (/\bimport\s*\((?!\s*['"]node:)|\bcreateRequire\b/.test(source)) load.dependencies.add('import(…)');
      return { format: file.endsWith('.json') ? 'json' : 'module', source, shortCircuit: true };
    },
  });
}

/** Each call evaluates the extension's own files again, but not packages. Throws a one-line Error. */
export async function loadExtension(file: string, { isStripped = false } = {}): Promise<LoadedExtension> {
  hooks ??= installHooks();
  const [id, load]: [string, Load] = [String(++loadCount), { modules: new Map(), dependencies: new Set(), isStripped }];
  loads.set(id, load);
  try {
    if (!isFile(pathToFileURL(file))) throw new Error('no such file');
    if (!/\.m?[jt]s$/.test(file)) throw new Error('an extension is a .ts or .js file');
    const loaded = (await import(`${pathToFileURL(realpathSync(file)).href}?extension=${id}`)) as { default?: unknown };
    return { extension: validateExtension(loaded.default), modules: load.modules, dependencies: load.dependencies };
  } catch (error) {
    const { message } = toError(error);
    const hint = message.includes('does not provide an export named') ? '. If it is a type, use `import type`' : '';
    throw new Error(`failed to load ${file}: ${message.split('\n')[0]!.replaceAll(/\?extension=\d+/g, '')}${hint}`, {
      cause: error,
    });
  }
}
