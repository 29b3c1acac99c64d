// Bundles dashboard/ for browsers: `node tools/bundle-dashboard.mjs [DIRECTORY]` writes DIRECTORY/dashboard.
import { build, transform } from 'esbuild';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { bundledComponents } from './licenses/components.ts';
import { writeAtomically, writeNotices } from './licenses/notices.ts';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const outdir = path.join(path.resolve(process.argv[2] ?? path.join(root, 'build')), 'dashboard');
const assets = path.join(outdir, 'assets');
const entryPoint = 'dashboard/main.tsx';

const target = ['chrome121', 'firefox121', 'safari17.2'];

/** Lets the code of the stack commands run in a browser. */
const substitutes = {
  name: 'substitutes',
  setup({ onResolve }) {
    const substitute = (name) => () => ({ path: path.join(root, 'dashboard/stacks/substitutes', name) });
    onResolve({ filter: /^node:(crypto|path|timers\/promises|stream\/consumers)$/ }, substitute('node.ts'));
    onResolve({ filter: /\/cluster-client\.js$/ }, substitute('cluster-client.ts'));
  },
};

// The styles of all screens go into the entry point's one stylesheet, because esbuild does not load CSS on demand.
const { outputFiles, metafile } = await build({
  absWorkingDir: root,
  entryPoints: [entryPoint],
  outdir: assets,
  entryNames: '[name]-[hash]',
  chunkNames: '[name]-[hash]',
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'browser',
  target,
  plugins: [substitutes],
  jsx: 'automatic',
  minify: true,
  legalComments: 'none', // licenses.txt has them.
  define: { 'process.env.NODE_ENV': '"production"' },
  loader: { '.svg': 'dataurl' },
  logLevel: 'warning',
  metafile: true,
  write: false,
}).catch(() => process.exit(1)); // esbuild has printed the errors.

/** The chunk and all that it imports statically. */
function closureOf(chunk, found = new Set()) {
  if (found.has(chunk)) return found;
  found.add(chunk);
  for (const next of metafile.outputs[chunk].imports) if (next.kind === 'import-statement') closureOf(next.path, found);
  return found;
}

const [main, { cssBundle }] = Object.entries(metafile.outputs).find(([, output]) => output.entryPoint === entryPoint);
const firstLoad = [...closureOf(main), ...(cssBundle ? [cssBundle] : [])].map((file) => path.basename(file));
const written = new Set();
mkdirSync(assets, { recursive: true });
for (const { path: file, text } of outputFiles) {
  if (file.endsWith('.css') && !firstLoad.includes(path.basename(file))) continue;
  written.add(`${path.basename(file)}.gz`);
  const contents = text.replaceAll('import("./', 'importChunk("'); // See loader.ts.
  if (!existsSync(`${file}.gz`)) writeAtomically(`${file}.gz`, gzipSync(contents, { level: 9 }));
}

const lazyChunks = Object.keys(metafile.outputs).filter(
  (chunk) => chunk !== main && metafile.outputs[chunk].entryPoint,
);
const imports = lazyChunks.map((chunk) => {
  const [name, ...imported] = [...closureOf(chunk)].map((file) => path.basename(file));
  return [name, imported.filter((file) => !firstLoad.includes(file))];
});
const { code } = await transform(readFileSync(path.join(root, 'dashboard/loader.ts'), 'utf8'), {
  loader: 'ts',
  format: 'esm',
  target,
  minify: true,
  define: {
    FIRST_LOAD: JSON.stringify(firstLoad.map((name) => `/assets/${name}`)),
    IMPORTS: JSON.stringify(Object.fromEntries(imports)),
  },
});
const script = `<script type="module">${code.trim()}</script>`;
const template = readFileSync(path.join(root, 'dashboard/index.html'), 'utf8');
writeAtomically(
  path.join(outdir, 'index.html'),
  template.replace('<!-- assets -->', () => script),
);
writeNotices(root, 'troupe-dashboard', outdir, bundledComponents(root, [metafile]));

for (const name of readdirSync(assets)) if (!written.has(name)) rmSync(path.join(assets, name));
