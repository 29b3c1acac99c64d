// Bundles the sources into few files, which halves start-up time and memory. It checks no types, and needs no compiler.
import { build } from 'esbuild';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { bindBuiltins } from './bind-builtins.ts';
import { bundledComponents, npmComponent } from './licenses/components.ts';
import { writeNotices } from './licenses/notices.ts';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const compiled = path.join(root, 'build');

// esbuild is written in Go, whose collector takes a third of its time by default, for about the same peak memory.
Object.assign(process.env, { GOGC: 'off', GOMEMLIMIT: '1GiB' });

/** The scripts of a directory become a module, which its sources.d.mts declares. The compiled tests import it too. */
function embedScripts(directory, extension) {
  const files = readdirSync(path.join(root, directory)).filter((name) => name.endsWith(extension));
  const sources = Object.fromEntries(
    files.map((name) => [name, readFileSync(path.join(root, directory, name), 'utf8')]),
  );
  mkdirSync(path.join(compiled, directory), { recursive: true });
  writeFileSync(path.join(compiled, directory, 'sources.mjs'), `export const sources = ${JSON.stringify(sources)};\n`);
}

embedScripts('node-agent/ingress-proxy/haproxy/lua', '.lua');
embedScripts('node-agent/network/perl', '.pl');
embedScripts('node-agent/cgroups/perl', '.pl');
embedScripts('features/backups/snapshot/perl', '.pl');
embedScripts('node-agent/dns/standby/perl', '.pl');
embedScripts('fleet/supervisor/monitor/perl', '.pl');

// The standby DNS server is embedded too, because it may start after an upgrade has replaced the files.
const standby = await build({
  absWorkingDir: root,
  entryPoints: ['node-agent/dns/standby/standby-main.ts'],
  bundle: true,
  minify: true,
  platform: 'node',
  target: 'node26',
  write: false,
});
writeFileSync(
  path.join(compiled, 'node-agent/dns/standby/program.mjs'),
  `export const program = ${JSON.stringify(standby.outputFiles[0].text)};\n`,
);

/** Finds the modules that were generated above. The sources have only their declarations. */
const resolveGenerated = {
  name: 'resolve-generated',
  setup({ onResolve }) {
    onResolve({ filter: /^\..*\/(sources|program)\.mjs$/ }, ({ path: name, resolveDir }) => ({
      path: path.join(compiled, path.relative(root, resolveDir), name),
    }));
  },
};

/** The packages with which dockerode builds images and reaches Docker over SSH. Troupe does neither. */
const unusedByDockerode = /^(@grpc\/grpc-js|@grpc\/proto-loader|protobufjs|tar-fs|@balena\/dockerignore|ssh2)$/;

/** Replaces those imports with a module that throws when it is used. */
const omitUnused = {
  name: 'omit-unused',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: unusedByDockerode }, ({ path: name, importer }) =>
      importer.includes('/node_modules/docker') ? { path: name, namespace: 'omitted' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'omitted' }, ({ path: name }) => ({
      contents: `module.exports = { Client: class { constructor() { throw new Error('${name} is not part of this bundle'); } } };`,
    }));
  },
};

/** Leaves out the parts of prom-client that Troupe does not use, which every process would otherwise load. */
const trimPromClient = {
  name: 'trim-prom-client',
  setup({ onLoad }) {
    onLoad(
      { filter: /\/prom-client\/lib\/(cluster|defaultMetrics|metricAggregators|pushgateway|summary)\.js$/ },
      () => ({
        contents: 'module.exports = {};',
      }),
    );
  },
};

/**
 * Loads `node:http` with `require`. An `import` evaluates every export of the module, including the getter
 * `WebSocket`, which loads all of Node's `fetch`.
 */
const requireHttp = {
  name: 'require-http',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === 'import-statement' ? { path: 'node:http', namespace: 'required' } : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'required' }, ({ path: name }) => ({
      contents: `module.exports = require('${name}');`,
    }));
  },
};

/** An extension's pod has no Troupe to start. */
const omitStartCluster = {
  name: 'omit-start-cluster',
  setup({ onLoad }) {
    onLoad({ filter: /\/sdk\/start-cluster\.ts$/ }, () => ({
      contents: `export async function startCluster() { throw new Error('startCluster is for tests, and is not available in a deployed extension'); }`,
    }));
  },
};

/** Bundled CommonJS packages call `require`, which an ES module has to create. */
const defineRequire = `const require = globalThis.process.getBuiltinModule('module').createRequire(import.meta.url);`;

const outdir = path.join(compiled, 'bundle');
const options = {
  absWorkingDir: root,
  outdir,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  minifySyntax: true,
  minifyWhitespace: true,
  sourcemap: false,
  logLevel: 'warning',
  plugins: [resolveGenerated, omitUnused, trimPromClient, requireHttp],
  alias: { 'readable-stream': 'node:stream' }, // That package is a copy of Node's streams.
  banner: { js: defineRequire },
  external: ['lmdb'], // Native code.
  metafile: true,
};
const { metafile, outputFiles } = await build({
  ...options,
  write: false,
  entryPoints: {
    main: 'cli/main.ts',
    'root-worker': 'node-agent/root-work/root-worker.ts',
    'lease-worker': 'runtime/shards/lease-worker.ts',
    'watchdog-worker': 'server/watchdog/watchdog-worker.ts',
    'chart-worker': 'features/helm/runner/chart-worker.ts',
    'log-worker': 'features/logs/archive/store/log-worker.ts',
  },
  splitting: true,
});
mkdirSync(outdir, { recursive: true });
for (const file of outputFiles) {
  const { imports } = metafile.outputs[path.relative(root, file.path)];
  writeFileSync(file.path, bindBuiltins(file.text, imports));
}

// One file: loading a chunk takes real time, which a seed cannot control, and sharing would split the server's chunks.
const simulator = await build({
  ...options,
  entryPoints: {
    'simulator-worker': 'simulator/extension/simulator-worker.ts',
    'rehearsal-worker': 'simulator/rehearsal/rehearsal-worker.ts',
  },
});

// The next build step. Like its compiled form, it finds the checkout from this directory.
await build({
  ...options,
  entryPoints: ['tools/openapi/generate.ts'],
  outdir: path.join(compiled, 'tools/openapi'),
  outExtension: { '.js': '.mjs' },
});

// `troupe/sdk` runs in users' own processes, and the runner in the pods of their extensions. Each is one file.
const sdkOptions = {
  absWorkingDir: root,
  metafile: true,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  logLevel: 'warning',
};
const sdk = await build({
  ...sdkOptions,
  entryPoints: ['sdk/index.ts'],
  outfile: path.join(compiled, 'sdk-package/sdk.js'),
});
// Jest cannot require an ES module.
const commonSdk = await build({
  ...sdkOptions,
  entryPoints: ['sdk/index.ts'],
  outfile: path.join(compiled, 'sdk-package/sdk.cjs'),
  format: 'cjs',
  define: { 'import.meta.url': 'moduleUrl' },
  banner: { js: `'use strict';\nconst moduleUrl = require('node:url').pathToFileURL(__filename).href;` },
});
const runner = await build({
  ...sdkOptions,
  entryPoints: ['sdk/process/pod-main.ts'],
  outfile: path.join(compiled, 'sdk-package/runner.mjs'),
  minifySyntax: true,
  minifyWhitespace: true,
  plugins: [requireHttp, omitStartCluster],
  banner: { js: defineRequire },
});
const typeTransformer = await build({
  ...sdkOptions,
  entryPoints: ['amaro'],
  outfile: path.join(compiled, 'sdk-package/transform-types.cjs'),
  format: 'cjs',
});

// Running servers may still load chunks of earlier bundles, so those are removed only before packaging.
if (process.env.npm_lifecycle_event === 'prepare') {
  const outputs = { ...metafile.outputs, ...simulator.metafile.outputs };
  const written = new Set(Object.keys(outputs).map((file) => path.basename(file)));
  for (const name of readdirSync(outdir)) if (!written.has(name)) rmSync(path.join(outdir, name));
}

/** The OpenAPI documents contain these packages' descriptions. */
const quoted = ['kubernetes-models', '@kubernetes-models/apimachinery'].map((name) =>
  npmComponent(root, `node_modules/${name}`),
);
writeNotices(root, 'troupe', outdir, [...bundledComponents(root, [metafile, simulator.metafile]), ...quoted]);
const sdkComponents = bundledComponents(
  root,
  [sdk, commonSdk, runner, typeTransformer].map((one) => one.metafile),
);
writeNotices(root, 'troupe-sdk', path.join(compiled, 'sdk-package'), sdkComponents);
