#!/usr/bin/env node
'use strict';
// The launcher for a checkout. It installs and builds what the command needs, and so has no dependencies itself.

const { spawnSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { Worker } = require('node:worker_threads');

const root = path.resolve(__dirname, '..');
const buildFolder = path.join(root, 'build');
const modules = path.join(root, 'node_modules');
const lockFile = path.join(root, 'package-lock.json');
const compiler = path.join(modules, 'typescript', 'bin', 'tsc');
const installStamp = path.join(modules, '.troupe-installed');
const installState = () => createHash('sha1').update(fs.readFileSync(lockFile)).digest('hex');
const bundled = [
  'actors',
  'admission',
  'bus',
  'chaos',
  'cli',
  'client',
  'compose',
  'features',
  'fleet',
  'gateway',
  'health',
  'migrations',
  'networking',
  'node-agent',
  'runtime',
  'schemas',
  'sdk',
  'server',
  'simulator',
  'tools',
];
const others = ['bench', 'test'];

/**
 * The young generation is limited to 32 MB: V8's default is larger and keeps more memory, while with 16 MB a large
 * rollout needs a tenth more CPU time. The old generation is collected when it has doubled: by default it grows to 2.5
 * times its live size, which is 30 MB more with 100,000 objects. Buffers count toward that size: by default, every 64 MB
 * of new buffers starts a full collection, and a busy host with 100,000 pods never stops collecting.
 *
 * Pretenuring is off. V8 sees a burst of requests survive one collection, and from then on allocates their state in the old
 * generation. That keeps every request's body alive until a full collection, and adds a quarter to a Pod's create.
 *
 * See heap-limit.ts for the heap's limit. V8 aborts if it gets that together with --max-heap-size.
 */
const serverFlags = fs
  .readFileSync(path.join(__dirname, 'node-flags'), 'utf8')
  .trim()
  .split(' ')
  .filter(
    (flag) => !flag.startsWith('--max-old-space-size') || !/--max.heap.size/.test(process.env.NODE_OPTIONS ?? ''),
  );

/** These run without those flags, as in troupe.sh. */
const clientCommands = ['k', 'kubectl', 'stack', 'compose', 'status', 'problems', 'logs', 'top', 'actors'];

/** The platforms with prebuilt native modules. */
const prebuiltPlatforms = ['linux-x64', 'linux-arm64', 'darwin-arm64', 'darwin-x64'];

const requiredNodeMajor = 26;
const nodeMajor = Number.parseInt(process.versions.node, 10);

/** The commands for developers, and their programs in build/. All other commands run the bundle. */
const compiledPrograms = new Map([
  ['test', 'tools/test-runner/run-tests.js'],
  ['simulate', 'test/simulation/simulate.js'],
  ['docs-api', 'test/integration/manual/api-page/main.js'],
  ['docs-cli', 'test/integration/manual/cli-page/main.js'],
  ['docs-sdk', 'test/integration/manual/sdk-page/main.js'],
  ['record-release', 'test/released/record/main.js'],
  ['screenshots', 'test/integration/dashboard/screenshots.js'],
  ['check', 'test/checks/runner/main.js'],
  ['docs-checks', 'test/checks/runner/write-page.js'],
  ['package', 'tools/package/main.js'],
  ['lab', 'tools/lab/main.js'],
  ['bench', 'bench/main.js'],
  ['bench-scheduler', 'bench/scheduler/main.js'],
]);

/** Set during our own npm install, whose `prepare` script would otherwise wait for the lock that this process holds. */
const isInstalling = 'TROUPE_INSTALLING';
const slowInstallMs = 60_000;

/** The steps of a build. Each runs only if its sources have changed, unless the build is forced. */
class Build {
  #isForced;
  /** Every step reads the product's sources. */
  #productState = `${process.arch} ${stateOf([...filesIn(bundled), lockFile, path.join(root, 'tsconfig.json')])}\n`;

  constructor({ isForced = false } = {}) {
    this.#isForced = isForced;
  }

  bundle() {
    this.#unlessBuilt('.built-bundle', [], () => {
      this.#run('Bundling', 'tools/bundle.mjs');
      this.#run('Generating the API type table and OpenAPI documents', 'build/tools/openapi/generate.mjs');
    });
  }

  /** A cluster can run without its dashboard, but a build or a package cannot do without it. */
  bundleDashboard({ isOptional }) {
    const args = [path.join(root, 'tools', 'bundle-dashboard.mjs')];
    const bundle = () => {
      if (!isOptional) return mustRun(args);
      if (runNode(args).status === 0) return;
      process.stderr.write('troupe: failed to bundle the dashboard; continuing without. `npm run build` tries again\n');
    };
    this.#unlessBuilt('.built-dashboard', ['dashboard'], () => step('Bundling the dashboard', bundle));
  }

  declareSdk() {
    this.#unlessBuilt('.built-declarations', [], () =>
      this.#run("Generating the SDK's declarations", 'tools/sdk-declarations.mjs'),
    );
  }

  packageContents() {
    this.bundle();
    this.bundleDashboard({ isOptional: false });
    this.declareSdk();
  }

  /** Compiles each source file separately, for tests, benchmarks and tools. */
  compile({ checksTypes }) {
    this.#unlessBuilt('.built', others, () => {
      removeOrphans();
      const args = [compiler, '-p', root, ...(checksTypes ? [] : ['--noCheck'])];
      step('Compiling TypeScript', () => mustRun(args));
    });
  }

  #unlessBuilt(stamp, moreFolders, work) {
    const state = this.#productState + stateOf(filesIn(moreFolders));
    unlessStamped(path.join(buildFolder, stamp), state, work, this.#isForced);
  }

  #run(title, script) {
    step(title, () => mustRun([path.join(root, script)]));
  }
}

main(process.argv.slice(2));

function main([command = 'up', ...rest]) {
  checkPlatform();
  if (command === 'prepare') return prepare();
  if (command === 'install') return installAll();
  if (command === 'build') return buildAll();
  if (compiledPrograms.has(command)) return runCompiled(command, rest);
  return runBundle(command, rest);
}

function runBundle(command, args) {
  // A new extension's tsconfig.json refers to the SDK's declarations, which only the compiler can write.
  const needsDeclarations = command === 'extension' && args[0] === 'new';
  if (needsDeclarations) installAll();
  installForStart();
  const build = new Build();
  build.bundle();
  build.bundleDashboard({ isOptional: true });
  if (needsDeclarations) build.declareSdk();
  const flags = clientCommands.includes(command) ? [] : acceptedServerFlags();
  become([...flags, path.join(buildFolder, 'bundle', 'main.js'), command, ...args]);
}

function runCompiled(command, args) {
  installAll();
  const build = new Build();
  build.packageContents();
  build.compile({ checksTypes: false });
  const flags = command === 'bench' ? acceptedServerFlags() : [];
  become([...flags, path.join(buildFolder, compiledPrograms.get(command)), ...args]);
}

/** Only this checks types, so that it delays neither a start nor a test. */
function buildAll() {
  installAll();
  const build = new Build({ isForced: true });
  build.compile({ checksTypes: true });
  build.packageContents();
  step("Checking the dashboard's types", () => mustRun([compiler, '-p', path.join(root, 'dashboard')]));
}

/** Runs before anything is installed. */
function checkPlatform() {
  if (process.platform === 'win32')
    fail('Troupe does not run on Windows itself: use WSL2 (see docs/install/laptop.md#windows)');
  if (nodeMajor < requiredNodeMajor)
    fail(
      `Node.js ${requiredNodeMajor} or later is required, but this is v${process.versions.node}: install it from https://nodejs.org`,
    );
}

/**
 * npm runs this in a checkout after installing and before packing. The bundle is rebuilt, so that a package contains no
 * stale chunks.
 */
function prepare() {
  if (process.env[isInstalling]) return;
  if (process.env.npm_command === 'pack') installAll();
  if (!fs.existsSync(compiler)) return refuseGlobalGitInstall();
  fs.writeFileSync(installStamp, installState());
  new Build({ isForced: true }).packageContents();
}

/** With `-g`, npm installs a git URL's clone instead of its dependencies, and then fails with thousands of lines. */
function refuseGlobalGitInstall() {
  const { _PACOTE_NO_PREPARE_: isClone, npm_config_global: isGlobal } = process.env;
  if (isClone && isGlobal === 'true')
    fail('npm cannot install a git URL with -g. Run `npm pack URL --allow-git=all`, then `npm install -g FILE`');
}

/** Leaves out the compiler, the linters and the tools of tests. npm keeps them if they are already installed. */
function installForStart() {
  const state = installState();
  if (readText(installStamp) === state) return;
  unlessStamped(installStamp, `${state} for a start`, () =>
    step('Installing dependencies (npm install)', () => install('--workspace=tools/start-packages')),
  );
}

function installAll() {
  unlessStamped(installStamp, installState(), () =>
    step('Installing dependencies and development tools (npm install)', install),
  );
}

/** `npm ci` would not work: it deletes what is installed, and rejects a lock file that lacks optional packages. */
function install(...selection) {
  removeUnfinishedPackages();
  // `npm pack --dry-run` passes its options on.
  const options = [
    '--no-dry-run',
    '--include=dev',
    '--include=optional',
    '--no-save',
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
  ];
  // With prebuilt native modules, scripts would only compile C++ for dockerode's unused SSH client.
  if (prebuiltPlatforms.includes(`${process.platform}-${process.arch}`)) options.push('--ignore-scripts');
  const hint = hintIfSlow();
  const npm = spawnSync('npm', ['install', ...selection, ...options], {
    cwd: root,
    stdio: ['ignore', 2, 2],
    env: { ...process.env, [isInstalling]: '1' },
  });
  void hint.terminate();
  if (npm.error) fail(`failed to start npm: ${npm.error.message}. Install it with Node.js`);
  if (npm.status !== 0)
    fail(`npm install failed with code ${npm.status}; see its output above. Is the npm registry reachable?`);
}

/** npm lists packages in its hidden lock file when it has finished, but trusts one that a killed npm left incomplete. */
function removeUnfinishedPackages() {
  const finished = lockedPackages(path.join(modules, '.package-lock.json'));
  for (const [location, { version }] of Object.entries(lockedPackages(lockFile))) {
    if (location.startsWith('node_modules/') && finished[location]?.version !== version)
      fs.rmSync(path.join(root, location), { recursive: true, force: true });
  }
}

function lockedPackages(file) {
  try {
    return JSON.parse(readText(file)).packages ?? {};
  } catch {
    return {};
  }
}

/**
 * npm silently retries an unreachable registry for minutes. A worker thread prints the hint, because this thread is
 * blocked on npm.
 */
function hintIfSlow() {
  const hint =
    'npm is still waiting for its registry. If this continues, check that the registry is reachable: npm ping --fetch-retries=0 --fetch-timeout=9000\n';
  const say = `require('node:fs').writeSync(2, ${JSON.stringify(hint)})`;
  return new Worker(`setTimeout(() => ${say}, ${slowInstallMs})`, { eval: true });
}

/**
 * If several processes start at once, one does the work and the others wait. The kernel releases the lock if its holder
 * dies. The stamp is absent during the work, so that interrupted work is repeated.
 */
function unlessStamped(stamp, state, work, isForced = false) {
  const isNeeded = () => isForced || readText(stamp) !== state;
  if (!isNeeded()) return;
  fs.mkdirSync(buildFolder, { recursive: true });
  const lock = fs.openSync(path.join(buildFolder, '.lock'), 'w');
  const flock = (...flags) => spawnSync('flock', [...flags, '3'], { stdio: ['ignore', 2, 2, lock] }).status;
  if (flock('--nonblock') === 1) step('Waiting for another process to finish installing or compiling', () => flock());
  if (isNeeded()) {
    fs.rmSync(stamp, { force: true });
    work();
    fs.writeFileSync(stamp, state);
  }
  fs.closeSync(lock);
}

/** The flags only tune V8, and a later Node.js may have dropped one. */
function acceptedServerFlags() {
  if (nodeMajor === requiredNodeMajor) return serverFlags;
  return spawnSync(process.execPath, [...serverFlags, '-e', '']).status === 0 ? serverFlags : [];
}

function filesIn(folders) {
  return folders.flatMap((folder) => filesBelow(path.join(root, folder)));
}

/** Deletes compiled files whose source is gone, which the test runner would otherwise still find. */
function removeOrphans() {
  for (const folder of [...bundled, ...others]) {
    for (const file of filesBelow(path.join(buildFolder, folder))) {
      const source = path.join(root, path.relative(buildFolder, file)).replace(/\.js(\.map)?$/, '.ts');
      if (/\.js(\.map)?$/.test(file) && !fs.existsSync(source)) {
        fs.rmSync(file);
        fs.rmSync(path.join(buildFolder, '.tsbuildinfo'), { force: true });
      }
    }
  }
}

/** Replaces this process, so that no idle launcher stays in memory. */
function become(args) {
  process.execve(process.execPath, [process.execPath, ...args], process.env);
}

function runNode(args) {
  return spawnSync(process.execPath, args, { cwd: root, stdio: ['ignore', 2, 2] });
}

function mustRun(args) {
  const result = runNode(args);
  if (result.status !== 0)
    fail(`${path.relative(root, args[0])} failed with code ${result.status ?? result.signal}; see its output above`);
}

function step(title, work) {
  const startedAt = Date.now();
  process.stderr.write(`${title} …\n`);
  work();
  process.stderr.write(`${title}: done in ${((Date.now() - startedAt) / 1000).toFixed(1)} s\n`);
}

function filesBelow(folder) {
  let entries;
  try {
    entries = fs.readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
  return entries.flatMap((entry) =>
    entry.isDirectory() ? filesBelow(path.join(folder, entry.name)) : [path.join(folder, entry.name)],
  );
}

function stateOf(files) {
  const hash = createHash('sha1');
  for (const file of files.sort()) {
    const { mtimeMs, size } = fs.statSync(file);
    // Whole seconds, because archives and image layers keep no more precision, and a build from one must not look
    // stale.
    hash.update(`${path.relative(root, file)} ${Math.floor(mtimeMs / 1000)} ${size}\n`);
  }
  return hash.digest('hex');
}

function readText(file) {
  try {
    return fs.readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
}

function fail(message) {
  process.stderr.write(`troupe: ${message}\n`);
  process.exit(1);
}
