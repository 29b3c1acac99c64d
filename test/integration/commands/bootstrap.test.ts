/**
 * Tests the entry point of the npm scripts in a minimal checkout, whose npm, compiler and bundler only record their
 * calls.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { waitFor } from '../../harness/deadlines.js';
import { root } from '../../harness/source-rules.js';

interface Checkout {
  readonly folder: string;
  readonly start: (command?: string, more?: NodeJS.ProcessEnv) => ChildProcess;
  /** The recorded calls, in order. */
  readonly calls: () => string[];
  /** The path of the file that captures stderr. */
  readonly log: string;
}

/** A statement that records the value of `expression` as a call. */
const recordCall = (folder: string, expression: string): string =>
  `process.getBuiltinModule('fs').appendFileSync(${JSON.stringify(`${folder}/calls`)}, (${expression}) + '\\n');`;

function aCheckout(t: ExecutionContext): Checkout {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-checkout-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const log = path.join(folder, 'calls');
  const put = (file: string, text: string) => {
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
  };
  const called = (name: string) => recordCall(folder, `'${name}'`);
  for (const name of ['bootstrap.cjs', 'node-flags', 'troupe.sh'])
    cpSync(path.join(root, 'cli', name), path.join(folder, 'cli', name));
  for (const file of ['package-lock.json', 'tsconfig.json', 'cli/main.ts']) put(file, '');
  // With HANG set, the install lasts until the process that started it is killed.
  const hang = 'while [ -n "$HANG" ] && kill -0 $PPID 2> /dev/null; do sleep 0.1; done';
  const record = `case $2 in --workspace=*) echo install ;; *) echo install all ;; esac >> ${log}`;
  put('path/npm', `#!/bin/sh\n${record}\n${hang}\nsleep 0.5\nmkdir -p node_modules\n`);
  chmodSync(path.join(folder, 'path', 'npm'), 0o755);
  put(
    'node_modules/typescript/bin/tsc',
    recordCall(folder, `process.argv.includes('--noCheck') ? 'compile' : 'check types'`),
  );
  put('build/tools/openapi/generate.mjs', '');
  put('tools/sdk-declarations.mjs', called('declare'));
  put('tools/bundle.mjs', called('bundle'));
  put('tools/bundle-dashboard.mjs', '');
  put('build/bundle/main.js', called('run'));
  put('tools/test-runner/run-tests.ts', '');
  put('build/tools/test-runner/run-tests.js', called('test'));
  const output = path.join(folder, 'output');
  const printed = openSync(output, 'a');
  t.teardown(() => closeSync(printed));
  const env = { ...process.env, PATH: `${path.join(folder, 'path')}:${process.env['PATH']}` };
  return {
    folder,
    start: (command = 'up', more = {}) =>
      spawn(process.execPath, [path.join(folder, 'cli', 'bootstrap.cjs'), ...command.split(' ')], {
        env: { ...env, ...more },
        stdio: ['ignore', 'ignore', printed],
      }),
    calls: () => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []),
    log: output,
  };
}

const codeOf = async (child: ChildProcess) => (await once(child, 'exit'))[0] as number | null;

test('of concurrent starts in a fresh checkout only one installs and bundles, also after one was killed', async (t) => {
  const { start, calls } = aCheckout(t);
  const killed = start('up', { HANG: 'yes' });
  await waitFor(() => calls().includes('install'));
  killed.kill('SIGKILL');
  await once(killed, 'exit');
  t.deepEqual(await Promise.all([start(), start(), start()].map(codeOf)), [0, 0, 0]);
  t.deepEqual(calls(), ['install', 'install', 'bundle', 'run', 'run', 'run']);
});

test('a checkout is not rebuilt after an archive truncates its timestamps to whole seconds', async (t) => {
  const { folder, start, calls } = aCheckout(t);
  const source = path.join(folder, 'cli', 'main.ts');
  utimesSync(source, 1_700_000_000.25, 1_700_000_000.25);
  await codeOf(start());
  utimesSync(source, 1_700_000_000, 1_700_000_000);
  await codeOf(start());
  t.deepEqual(calls(), ['install', 'bundle', 'run', 'run']);
  utimesSync(source, 1_700_000_001, 1_700_000_001);
  await codeOf(start());
  t.deepEqual(calls().slice(4), ['bundle', 'run'], 'a changed source file is bundled again');
});

test('a change to the dashboard bundles only the dashboard, and only a build checks its types', async (t) => {
  const { folder, start, calls } = aCheckout(t);
  writeFileSync(path.join(folder, 'tools', 'bundle-dashboard.mjs'), recordCall(folder, `'dashboard'`));
  await codeOf(start());
  await codeOf(start());
  t.deepEqual(calls(), ['install', 'bundle', 'dashboard', 'run', 'run']);
  mkdirSync(path.join(folder, 'dashboard'));
  writeFileSync(path.join(folder, 'dashboard', 'main.tsx'), '');
  await codeOf(start());
  t.deepEqual(calls().slice(5), ['dashboard', 'run']);
  await codeOf(start('build'));
  t.deepEqual(calls().slice(7), ['install all', 'check types', 'bundle', 'dashboard', 'declare', 'check types']);
  writeFileSync(path.join(folder, 'tools', 'bundle-dashboard.mjs'), 'process.exit(1);');
  t.deepEqual([await codeOf(start()), await codeOf(start('build'))], [0, 1], 'a failure stops only a build');
});

test('the development tools and the compiler wait for the first command that needs them', async (t) => {
  const { folder, start, calls } = aCheckout(t);
  const callsOf = async (command: string): Promise<string[]> => {
    const before = calls().length;
    t.is(await codeOf(start(command)), 0);
    return calls().slice(before);
  };
  t.deepEqual(await callsOf('up'), ['install', 'bundle', 'run']);
  t.deepEqual(await callsOf('test'), ['install all', 'declare', 'compile', 'test']);
  t.deepEqual(await callsOf('install'), []);
  writeFileSync(path.join(folder, 'cli', 'main.ts'), '// Edited.');
  t.deepEqual(await callsOf('up'), ['bundle', 'run']);
  t.deepEqual(await callsOf('extension new mine'), ['declare', 'run']);
  t.deepEqual(await callsOf('test'), ['compile', 'test']);
  await callsOf('build');
  t.deepEqual([await callsOf('test'), await callsOf('up')], [['test'], ['run']]);
  writeFileSync(path.join(folder, 'package-lock.json'), '{}');
  t.deepEqual(await callsOf('up'), ['install', 'bundle', 'run']);
  t.deepEqual(await callsOf('install'), ['install all']);
});

test('a build step that was killed is repeated, although no source has changed', async (t) => {
  const { folder, start, calls } = aCheckout(t);
  const killsLauncher = `if (process.env.KILL) process.kill(process.ppid, 'SIGKILL');`;
  writeFileSync(path.join(folder, 'build/tools/openapi/generate.mjs'), killsLauncher);
  await codeOf(start());
  t.is(await codeOf(start('build', { KILL: 'yes' })), null);
  const before = calls().length;
  await codeOf(start());
  t.deepEqual(calls().slice(before), ['bundle', 'run']);
});

test('an installation first removes the packages that a killed npm left unfinished, and no others', async (t) => {
  const { folder, start } = aCheckout(t);
  const locations = ['node_modules/finished', 'node_modules/half-replaced', 'node_modules/half-added', 'tools/own'];
  const lock = (...versions: string[]) =>
    JSON.stringify({ packages: Object.fromEntries(versions.map((version, at) => [locations[at], { version }])) });
  for (const location of locations) mkdirSync(path.join(folder, location));
  writeFileSync(path.join(folder, 'package-lock.json'), lock('1', '2', '1', '1'));
  writeFileSync(path.join(folder, 'node_modules/.package-lock.json'), lock('1', '1'));
  t.is(await codeOf(start('install')), 0);
  t.deepEqual(
    locations.filter((location) => existsSync(path.join(folder, location))),
    ['node_modules/finished', 'tools/own'],
  );
});

test('npm pack in a fresh checkout installs and bundles first, and npm install without a compiler does neither', async (t) => {
  const { folder, start, calls } = aCheckout(t);
  const compiler = path.join(folder, 'node_modules', 'typescript');
  renameSync(compiler, path.join(folder, 'compiler'));
  writeFileSync(
    path.join(folder, 'path', 'npm'),
    `#!/bin/sh\necho install >> ${folder}/calls\nmv ${folder}/compiler ${compiler}\n`,
  );
  t.is(await codeOf(start('prepare', { npm_command: 'install' })), 0);
  t.deepEqual(calls(), []);
  t.is(await codeOf(start('prepare', { npm_command: 'pack' })), 0);
  t.deepEqual(calls(), ['install', 'bundle', 'declare']);
});

test('npm install -g of a git URL, which npm cannot do, is refused', async (t) => {
  const { folder, start } = aCheckout(t);
  rmSync(path.join(folder, 'node_modules', 'typescript'), { recursive: true });
  const clone = {
    npm_command: 'install',
    npm_config_global: 'true',
    _PACOTE_NO_PREPARE_: 'git+https://HOST/troupe.git',
  };
  t.is(await codeOf(start('prepare', clone)), 1);
});

test('if npm waits for an unresponsive registry, a line reports it and names a command for diagnosis', async (t) => {
  const { folder, start, calls, log } = aCheckout(t);
  const hintIsLogged = `grep -q 'check that the registry is reachable: npm ping ' ${log}`;
  writeFileSync(
    path.join(folder, 'path', 'npm'),
    `#!/bin/sh\nuntil ${hintIsLogged}; do sleep 0.1; done\necho said >> ${folder}/calls\n`,
  );
  const fast = path.join(folder, 'fast-timers.cjs');
  writeFileSync(fast, 'const wait = setTimeout; globalThis.setTimeout = (work, ms) => wait(work, ms / 1_000);\n');
  t.is(await codeOf(start('install', { NODE_OPTIONS: `--require ${fast}` })), 0);
  t.deepEqual(calls(), ['said']);
});

/** The environment in which every Node claims to be that version on that platform. */
function pretending({ folder }: Checkout, version: string, platform = 'linux'): NodeJS.ProcessEnv {
  const file = path.join(folder, 'pretend.cjs');
  const define = (object: string, name: string, value: string) =>
    `Object.defineProperty(${object}, '${name}', { value: '${value}' });`;
  const lines = [define('process.versions', 'node', version), define('process', 'platform', platform)];
  writeFileSync(file, lines.join('\n'));
  // `--version` loads no module.
  const node = `#!/bin/sh\n[ "$1" = --version ] && exec echo v${version}\nexec '${process.execPath}' "$@"\n`;
  writeFileSync(path.join(folder, 'path', 'node'), node, { mode: 0o755 });
  return { NODE_OPTIONS: `--require ${file}`, PATH: `${folder}/path:/usr/bin:/bin` };
}

const runScript = (script: string, env: NodeJS.ProcessEnv) =>
  spawnSync('/bin/sh', [script, 'up'], { env, encoding: 'utf8' });

test('a Node that cannot run Troupe is reported in one line, before anything is installed', (t) => {
  const checkout = aCheckout(t);
  const script = path.join(checkout.folder, 'cli/troupe.sh');
  const runBootstrap = (env: NodeJS.ProcessEnv) =>
    spawnSync(process.execPath, [path.join(checkout.folder, 'cli/bootstrap.cjs'), 'test'], { env, encoding: 'utf8' });
  const refusals = [
    [runScript(script, pretending(checkout, '25.9.0')), /^troupe: Node.js 26 or later .* has v25.9.0: .*sudo.*\n$/],
    [runScript(script, pretending(checkout, '8.17.0')), /^troupe: Node.js 26 or later .* has v8.17.0: .*\n$/],
    [runScript(script, { PATH: '/nonexistent' }), /^troupe: Node.js 26 or later .* has none: .*\n$/],
    [runBootstrap(pretending(checkout, '25.9.0')), /^troupe: Node.js 26 or later .* this is v25.9.0: .*\n$/],
    [runBootstrap(pretending(checkout, '26.15.1', 'win32')), /^troupe: .*use WSL2.*\n$/],
  ] as const;
  for (const [{ status, stderr }, message] of refusals) {
    t.regex(stderr, message);
    t.is(status, 1);
  }
  t.deepEqual(checkout.calls(), []);
});

function putOwnNode({ folder }: Checkout, script: string): void {
  mkdirSync(path.join(folder, 'node_modules/troupe/bin'), { recursive: true });
  writeFileSync(path.join(folder, 'node_modules/troupe/bin/node'), script, { mode: 0o755 });
}

test('a package for servers prefers its own Node to that of the PATH, but a checkout does not', (t) => {
  const checkout = aCheckout(t);
  const script = path.join(checkout.folder, 'cli/troupe.sh');
  putOwnNode(checkout, '#!/bin/sh\n[ "$1" = --version ] && echo v26.13.0 || echo own\n');
  t.is(runScript(script, pretending(checkout, '26.15.1')).stdout, '');
  t.deepEqual(checkout.calls(), ['install', 'bundle', 'run']);
  rmSync(path.join(checkout.folder, 'cli/bootstrap.cjs'));
  t.is(runScript(script, pretending(checkout, '26.15.1')).stdout, 'own\n');
  t.is(runScript(script, { PATH: '/nonexistent' }).stdout, 'own\n');
});

test("a package's own Node that does not run is passed over for a recent one on the PATH, or explained", (t) => {
  const checkout = aCheckout(t);
  rmSync(path.join(checkout.folder, 'cli/bootstrap.cjs'));
  putOwnNode(checkout, '#!/lib64/missing-loader\n');
  const startWith = (version: string) => runScript(`${checkout.folder}/cli/troupe.sh`, pretending(checkout, version));
  t.regex(startWith('22.1.0').stderr, /^troupe: the package's Node.js does not run .*libatomic.*\n$/);
  t.is(startWith('26.15.1').status, 0);
  t.deepEqual(checkout.calls(), ['run']);
});

test('a later Node starts without the V8 flags if it rejects one, in a checkout and in a package', (t) => {
  const checkout = aCheckout(t);
  const inCheckout = (name: string) => path.join(checkout.folder, name);
  writeFileSync(inCheckout('build/bundle/main.js'), 'process.stdout.write(JSON.stringify(process.execArgv));');
  for (const isPackage of [false, true]) {
    if (isPackage) rmSync(inCheckout('cli/bootstrap.cjs'));
    const flagsWith = (flags: string) => {
      writeFileSync(inCheckout('cli/node-flags'), `${flags}\n`);
      return runScript(inCheckout('cli/troupe.sh'), pretending(checkout, '99.0.0')).stdout;
    };
    t.is(flagsWith('--max-semi-space-size=32'), '["--max-semi-space-size=32"]');
    t.is(flagsWith('--max-semi-space-size=32 --dropped-by-v8'), '[]');
  }
});

test('the launcher finds its package through relative links, with a readlink that has no -f', (t) => {
  const checkout = aCheckout(t);
  const inCheckout = (name: string) => path.join(checkout.folder, name);
  rmSync(inCheckout('cli/bootstrap.cjs'));
  writeFileSync(inCheckout('path/readlink'), '#!/bin/sh\n[ "$1" != -f ] && exec /bin/readlink "$@"\n', { mode: 0o755 });
  mkdirSync(inCheckout('a b/bin'), { recursive: true });
  symlinkSync('../../path/troupe', inCheckout('a b/bin/troupe'));
  symlinkSync('../cli/troupe.sh', inCheckout('path/troupe'));
  const { stderr } = runScript(inCheckout('a b/bin/troupe'), pretending(checkout, '26.15.1'));
  t.deepEqual(checkout.calls(), ['run'], stderr);
});
