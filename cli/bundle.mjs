// Bundles tsc's output into few files, which halves start-up time and memory.
import { build } from 'esbuild';
import { builtinModules } from 'node:module';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
/** What tsc wrote: `node cli/bundle.mjs [FOLDER]`. */
const compiled = path.resolve(process.argv[2] ?? path.join(root, 'build'));

/** tsc does not copy HAProxy's Lua scripts, so they become a module (lua/sources.d.mts declares it). */
function embedLuaScripts() {
  const directory = 'node-agent/edge/haproxy/lua';
  const files = readdirSync(path.join(root, directory)).filter((name) => name.endsWith('.lua'));
  const sources = Object.fromEntries(
    files.map((name) => [name, readFileSync(path.join(root, directory, name), 'utf8')]),
  );
  mkdirSync(path.join(compiled, directory), { recursive: true });
  writeFileSync(path.join(compiled, directory, 'sources.mjs'), `export const sources = ${JSON.stringify(sources)};\n`);
}

embedLuaScripts();

/**
 * Node's own modules are required instead of imported: an import reads every property of the module once, and reading all of `node:http` alone loads
 * Node's whole fetch (a quarter of the time to ready). esbuild writes such imports one to a statement, at the start of a line or after another statement or function.
 */
const builtinImport = new RegExp(
  `(?<=^|[;}\\n])import ?([^;"'()]*?) ?from ?"(?:node:)?(${builtinModules.join('|')})";`,
  'g',
);

function requireBuiltins(code) {
  return code.replace(builtinImport, (_, clause, name) => {
    const [, whole, all, names] = /^([\w$]+)?,? ?(?:\* ?as ([\w$]+))?(\{.*\})?$/s.exec(clause);
    const targets = [whole, all, names?.replaceAll(/ as /g, ':')].filter(Boolean);
    return targets.map((target) => `const ${target}=globalThis.process.getBuiltinModule("${name}");`).join('');
  });
}

/** What was written for CommonJS asks for `require`, which a module has to make. Most files don't, and to make one takes a tenth of a millisecond. */
const withRequire = (code) =>
  /\brequire\b/.test(code)
    ? `const require=globalThis.process.getBuiltinModule("module").createRequire(import.meta.url);\n${code}`
    : code;

/** V8 keeps a file's source, and with two bytes for each character if a single one is beyond Latin-1. esbuild escapes those in strings, but not in regular expressions. */
const inAscii = (code) =>
  code.replaceAll(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** It captures the names that are imported, if any, and the file. */
const chunkImport = /(?<=^|[;}\n])import([^;"'()]*?)"\.\/(chunk-\w+\.js)";/g;

/** Adds the files that have run once `name` has. */
function reachedFrom(name, imports, reached) {
  if (reached.has(name)) return;
  reached.add(name);
  for (const other of imports.get(name)) reachedFrom(other, imports, reached);
}

/**
 * esbuild names in each file that may be loaded on demand all others that it needs in the end, thousands in a start, and Node resolves and remembers each. Those
 * that an earlier import of the same file has run already are left out, so the order stays.
 */
function withoutRepeatedImports(code, imports) {
  const reached = new Set();
  return code.replace(chunkImport, (statement, names, file) => {
    if (names === '' && reached.has(file)) return '';
    reachedFrom(file, imports, reached);
    return statement;
  });
}

/** What dockerode loads to build images and to reach Docker over ssh. Troupe does neither. */
const unusedByDockerode = /^(@grpc\/grpc-js|@grpc\/proto-loader|protobufjs|tar-fs|@balena\/dockerignore|ssh2)$/;

/** Leaves out what libraries load for paths that Troupe never takes: those of dockerode, and commander's commands that are programs of their own. */
const leaveOut = {
  name: 'leave-out',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: unusedByDockerode }, ({ path: name }) => ({ path: name, namespace: 'left-out' }));
    // That package is a copy of Node's own streams.
    onResolve({ filter: /^readable-stream$/ }, () => ({ path: 'node:stream', external: true }));
    onResolve({ filter: /^node:child_process$/ }, ({ path: name, importer }) =>
      /[\\/]commander[\\/]/.test(importer) ? { path: name, namespace: 'left-out' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'left-out' }, ({ path: name }) => ({
      contents: `module.exports = { Client: class { constructor() { throw new Error('${name} is not part of this bundle'); } } };`,
      loader: 'js',
    }));
  },
};

const { outputFiles } = await build({
  entryPoints: {
    main: path.join(compiled, 'cli/main.js'),
    'root-worker': path.join(compiled, 'node-agent/root-work/root-worker.js'),
  },
  outdir: path.join(compiled, 'bundle'),
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: false,
  logLevel: 'warning',
  plugins: [leaveOut],
  external: ['lmdb'], // Native code.
  write: false,
});

const folder = path.join(compiled, 'bundle');
mkdirSync(folder, { recursive: true });
const importsOf = (code) => Array.from(code.matchAll(chunkImport), ([, , file]) => file);
const imports = new Map(outputFiles.map(({ path: file, text }) => [path.basename(file), importsOf(text)]));
for (const { path: file, text } of outputFiles)
  writeFileSync(file, inAscii(withRequire(requireBuiltins(withoutRepeatedImports(text, imports)))));

// Servers that run load parts of earlier bundles yet, but a package takes the whole folder.
if (process.env.npm_lifecycle_event === 'prepare') {
  const written = new Set(outputFiles.map(({ path: file }) => path.basename(file)));
  for (const name of readdirSync(folder)) if (!written.has(name)) rmSync(path.join(folder, name));
}
