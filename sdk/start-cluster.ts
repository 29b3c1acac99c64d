/// <reference lib="esnext.disposable" preserve="true" />
/** `startCluster()`: a cluster for a test, in a child process. This file has no effects at import time. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import path from 'node:path';
import { fileURLToPath } from 'node:url';

export interface ClusterOptions {
  /** With `none`, only the API server runs, as in envtest: no controllers, scheduler or nodes. The default is `all`. */
  readonly controllers?: 'all' | 'none' | undefined;
  /** The number of simulated nodes. The default is 1. */
  readonly nodes?: number | undefined;
  /** The default is `simulated`, whose containers run no code. */
  readonly runtime?: 'simulated' | 'docker' | 'containerd' | undefined;
  /** Files and directories with CustomResourceDefinitions, relative to the working directory. */
  readonly crds?: readonly string[] | undefined;
  /** A file to which the cluster appends its log. */
  readonly logFile?: string | undefined;
}

export interface TestCluster extends AsyncDisposable {
  /** The path of an administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** The API server's URL. */
  readonly url: string;
  /** Stops the cluster and removes all that it created. Idempotent. Rejects if the cluster has crashed. */
  stop(): Promise<void>;
}

/** How much of the cluster's latest output is kept for an error message. */
const OUTPUT_LENGTH_MAX = 4_096;

/**
 * Starts a new cluster. Resolves once its nodes are ready and its CRDs are established, and rejects with the cause if
 * it cannot start. The cluster does not keep this process alive, and is removed when this process exits or is killed.
 *
 * @example
 * await using cluster = await startCluster({ nodes: 3, crds: ['config/crd/bases'] });
 */
export async function startCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  const [program, ...args] = troupeCommand();
  const child = spawn(program, [...args, 'test-cluster', '--until-stdin-closes', ...flagsOf(options)], {
    // The test runner's loaders, debugger and coverage are not meant for the cluster.
    env: { ...process.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '' },
    // Ctrl-C must not take the cluster away from the test's own cleanup.
    detached: true,
  });
  let output = '';
  child.on('error', ({ message }) => (output += message));
  child.stdin.on('error', () => {}); // The exit status reports a cluster that has gone.
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-OUTPUT_LENGTH_MAX)));
  const failure = new Promise<string | undefined>((resolve) =>
    child.once('close', (code, signal) => {
      const cause = signal ? `killed by ${signal}` : output.trim().replace(/^(troupe|error): /gm, '');
      resolve(code === 0 ? undefined : cause || `exit code ${code}`);
    }),
  );
  const line = await readLine(child.stdout as Socket);
  if (line === undefined) throw new Error(`failed to start the test cluster: ${await failure}`);
  // Prints warnings, and the cause of a crash, which the tests would see only as refused connections.
  if (output !== '') process.stderr.write(output);
  child.stderr.on('data', (text: string) => process.stderr.write(text));
  output = '';
  const handles = [child, ...([child.stdin, child.stdout, child.stderr] as Socket[])];
  for (const handle of handles) handle.unref();
  const close = async (): Promise<void> => {
    for (const handle of handles) handle.ref();
    child.stdin.end();
    const cause = await failure;
    if (cause !== undefined) throw new Error(`the test cluster failed: ${cause}`);
  };
  let stopped: Promise<void> | undefined;
  const stop = () => (stopped ??= close());
  const { url, kubeconfig } = JSON.parse(line) as Pick<TestCluster, 'url' | 'kubeconfig'>;
  return { url, kubeconfig, stop, [Symbol.asyncDispose]: stop };
}

/** The command validates the values. */
function flagsOf({ controllers, nodes, runtime, crds = [], logFile, ...others }: ClusterOptions): readonly string[] {
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new TypeError(`startCluster has no option ${unknown}; use controllers, nodes, runtime, crds or logFile`);
  const values = Object.entries({ controllers, nodes, runtime, crds, 'log-file': logFile });
  return values.flatMap(([name, value]) => [value ?? []].flat().map((item) => `--${name}=${item}`));
}

/** Resolves with undefined if the stream closes first. */
function readLine(stream: Socket): Promise<string | undefined> {
  let text = '';
  return new Promise((resolve) => {
    stream.setEncoding('utf8').once('close', () => resolve(undefined));
    stream.on('data', (chunk: string) => {
      text += chunk;
      if (text.includes('\n')) resolve(text.slice(0, text.indexOf('\n')));
    });
  });
}

/** In a checkout, the launcher would rebuild under the feet of other tests. */
function troupeCommand(): readonly [string, ...string[]] {
  const root = findPackageRoot(path.dirname(fileURLToPath(import.meta.url)));
  const inCli = (name: string) => path.join(root, 'cli', name);
  if (!existsSync(inCli('bootstrap.cjs')) || !process.versions.node.startsWith('26.'))
    return ['/bin/sh', inCli('troupe.sh')];
  const flags = readFileSync(inCli('node-flags'), 'utf8').trim().split(' ');
  return [process.execPath, ...flags, path.join(root, 'build', 'bundle', 'main.js')];
}

function findPackageRoot(directory: string): string {
  if (existsSync(path.join(directory, 'cli', 'troupe.sh'))) return directory;
  if (directory !== path.dirname(directory)) return findPackageRoot(path.dirname(directory));
  throw new Error('startCluster needs the installed package: mark `troupe` as external in your bundler');
}
