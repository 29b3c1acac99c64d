/**
 * Implements `npm test`: provides the programs that tests need and a Docker Engine, runs ava on the compiled tests, and
 * prints the counts. `npm test -- test/unit/schemas` runs a subset.
 */
import { spawn } from 'node:child_process';
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { Progress } from '../../server/process/progress.js';
import { ensureChromium } from './test-chromium.js';
import { countsOf } from './test-counts.js';
import { testEngine } from './test-engine.js';
import { fetchGoModules } from './test-go-modules.js';
import { installForTests } from './test-installations.js';
import { ensureKubectl } from './test-kubectl.js';
import { ensureFaketime, unpackServer, type TestServer, withTools } from './test-servers.js';

const buildDirectory = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..', '..');
const root = path.resolve(buildDirectory, '..');
const isCi = Boolean(process.env['CI']);
/** Enough for the lines of all passed tests, which are counted if one test fails. 1,300 lines take 170 kB. */
const reportTailMax = 8 * 1_024 * 1_024;

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  process.stderr.write(`troupe: ${(error as Error).message}\n`);
  process.exitCode = 1;
}

async function main(args: readonly string[]): Promise<number> {
  const files = avaArguments(args);
  const progress = new Progress();
  // Downloads come first, because the tests' network namespace has no internet access.
  const programs = await testPrograms(files, progress);
  const binaries = programs.parts.flatMap((part) => (part.kind === 'found' ? part.binary : []));
  const installed = binaries.filter((binary) => !binary.startsWith(buildDirectory));
  const { engine, entering, stop } = await testEngine(buildDirectory, progress, installed.flatMap(withTools));
  try {
    const missing = [engine, ...programs.parts].flatMap((part) => (part.kind === 'absent' ? [part.reason] : []));
    for (const reason of missing) progress.print(`Some tests are skipped: ${reason}.`);
    if (isCi && missing.length > 0) return 1;
    const dockerHost = engine.kind === 'answers' ? { DOCKER_HOST: dockerHostOf(engine.docker) } : {};
    // Commands such as `troupe chaos run` default to $KUBECONFIG, and must not reach the developer's own cluster.
    const { KUBECONFIG: _, ...inherited } = process.env;
    const { code, report } = await runAva(entering, files, { ...inherited, ...programs.environment, ...dockerHost });
    const { passed, failed, skipped } = countsOf(report);
    process.stdout.write(`${passed} passed, ${failed} failed, ${skipped} skipped\n`);
    return code;
  } finally {
    await stop();
  }
}

/** Finds or fetches the programs that tests start, and returns the environment variables that name them. */
async function testPrograms(files: readonly string[], progress: Progress) {
  await fetchGoModules(root, progress);
  const kubectl = await ensureKubectl(path.join(buildDirectory, 'kubectl'), progress);
  const nats = await unpackServer('nats-server', path.join(buildDirectory, 'nats-server'), progress);
  const redis = await unpackServer('redis-server', path.join(buildDirectory, 'redis-server'), progress);
  const strace = await unpackServer('strace', path.join(buildDirectory, 'strace'), progress);
  const haproxy = await unpackServer('haproxy', path.join(buildDirectory, 'haproxy'), progress);
  const nginx = await unpackServer('nginx', path.join(buildDirectory, 'nginx'), progress);
  const postgres = await unpackServer('initdb', path.join(buildDirectory, 'postgresql'), progress, 'postgresql');
  const faketime = await ensureFaketime(path.join(buildDirectory, 'libfaketime'), progress);
  const chromium = await ensureChromium(path.join(buildDirectory, 'chromium'), progress);
  const environment = {
    TROUPE_TEST_PROGRAM: path.join(buildDirectory, 'bundle', 'main.js'),
    ...(await installForTests(files, root, progress)),
    ...(kubectl.kind === 'found'
      ? { TROUPE_TEST_KUBECTL: kubectl.binary }
      : { TROUPE_TEST_KUBECTL_ABSENT: kubectl.reason }),
    ...serverVariable('TROUPE_TEST_NATS_SERVER', nats),
    ...serverVariable('TROUPE_TEST_REDIS_SERVER', redis),
    ...serverVariable('TROUPE_TEST_STRACE', strace),
    ...serverVariable('TROUPE_TEST_HAPROXY', haproxy),
    ...serverVariable('TROUPE_TEST_NGINX', nginx),
    ...serverVariable('TROUPE_TEST_FAKETIME', faketime),
    ...serverVariable('TROUPE_TEST_CHROMIUM', chromium),
  };
  return { parts: [kubectl, nats, redis, strace, haproxy, nginx, postgres, faketime, chromium], environment };
}

function serverVariable(name: string, server: TestServer): NodeJS.ProcessEnv {
  return server.kind === 'found' ? { [name]: server.binary } : { [`${name}_ABSENT`]: server.reason };
}

/**
 * Maps source files and directories to compiled tests, and passes flags on to ava. Without names, ava runs the files
 * that package.json lists.
 */
function avaArguments(args: readonly string[]): string[] {
  const files = args.filter((arg) => !arg.startsWith('-')).flatMap(compiledPaths);
  const options = args.filter((arg) => arg.startsWith('-'));
  // More files than processors, because tests of whole clusters spend half of their time waiting.
  const concurrency = 2 + availableParallelism();
  return ['--concurrency', String(concurrency), ...options, ...files];
}

function compiledPaths(arg: string): string[] {
  const source = path.relative(root, path.resolve(root, arg));
  const name = path.join(
    buildDirectory,
    path.relative(buildDirectory, path.join(root, source)).startsWith('..')
      ? source
      : path.relative(path.basename(buildDirectory), source),
  );
  const files = globSync(name.endsWith('.ts') ? name.replace(/\.ts$/, '.js') : [name, `${name}/**/*.test.js`]).filter(
    (file) => file.endsWith('.test.js'),
  );
  if (files.length === 0) throw new Error(`there is no test in ${arg}`);
  return files.map((file) => path.relative(root, file));
}

/**
 * `entering` is a command prefix. A termination signal is forwarded to ava, so that the tests' processes exit before
 * their engine does.
 */
function runAva(
  entering: readonly string[],
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<{ code: number; report: string }> {
  const ava = path.join(root, 'node_modules', 'ava', 'entrypoints', 'cli.js');
  const color = process.stdout.isTTY ? { FORCE_COLOR: '1' } : {};
  const [executable, ...line] = [...entering, process.execPath, ava, ...args];
  const child = spawn(executable!, line, {
    cwd: root,
    stdio: ['inherit', 'pipe', 'inherit'],
    env: { ...env, ...color },
  });
  process.on('SIGINT', () => {}); // The terminal also sends it to ava.
  for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  let report = '';
  child.stdout.on('data', (bytes: Buffer) => {
    process.stdout.write(bytes);
    report = (report + bytes.toString()).slice(-reportTailMax);
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, report }));
  });
}
