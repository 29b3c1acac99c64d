/**
 * Makes sure that a Docker Engine is available: pings the selected one or, as root, installs the distribution's and
 * starts dockerd, with or without systemd.
 */
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import http from 'node:http';
import path from 'node:path';
import { searchedDirectories } from '../../../runtime/programs/find-executable.js';
import { startProgram } from '../../../runtime/programs/start-program.js';
import { type DockerAddress, dockerHostOf, dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { systemSocket } from './docker-address.js';
import { debianPackages, ENGINE_DEPENDENCIES } from '../../dependencies/dependency-table.js';
import { onPath } from '../../dependencies/inspect-dependency.js';
import type { Software } from '../../dependencies/plan-dependencies.js';
import { runVisibly } from '../../process/debian-install.js';
import type { Progress } from '../../process/progress.js';
import { confirm, isInteractive } from '../../process/prompt.js';
import { serverEnvironment } from '../../process/server-environment.js';

export type Engine =
  { readonly kind: 'answers'; readonly docker: DockerAddress } | { readonly kind: 'absent'; readonly reason: string };

interface InstallOptions {
  /** Install without asking. Without this, nothing is installed in a non-interactive session. */
  readonly assumeYes: boolean;
  readonly progress: Progress;
  readonly software?: Software;
}

/** The Debian packages for the engine, the Service network and the demo. */
export const enginePackages = debianPackages(ENGINE_DEPENDENCIES);

const startTriesMax = 100;
const startPauseMs = 300;
const answerDeadlineMs = 3_000;

/** Only the system engine is ever installed or started. Any other engine is left to its owner. */
export async function ensureEngine(
  docker: DockerAddress,
  options: InstallOptions & { readonly dataDirectory: string },
): Promise<Engine> {
  const reason = await findEngineProblem(docker);
  if (reason === undefined) return { kind: 'answers', docker };
  const isOurs = 'socketPath' in docker && docker.socketPath.replace(/^\/run\//, '/var/run/') === systemSocket;
  if (!isOurs || process.platform !== 'linux') return { kind: 'absent', reason };
  if (process.getuid?.() !== 0) return { kind: 'absent', reason: withoutRoot(reason) };
  if (!onPath('dockerd') && onPath('podman'))
    options.progress.print('To use the installed Podman, run systemctl enable --now podman.socket and start again.');
  const missingReason = await installEngine(options);
  return missingReason === undefined ? startDaemon(docker, options) : { kind: 'absent', reason: missingReason };
}

const withoutRoot = (reason: string): string =>
  reason.startsWith('no ') ? `${reason}, and only root can install or start one` : reason;

/**
 * Installs the distribution's packages if the user agrees, but starts nothing. Returns why no usable dockerd is
 * installed, or undefined if one is.
 */
export async function installEngine({ assumeYes, progress, software }: InstallOptions): Promise<string | undefined> {
  const { dependencyProblem, localSoftware, planDependencies } = await import(
    '../../dependencies/plan-dependencies.js'
  );
  const machine = software ?? localSoftware();
  const problem = dependencyProblem('docker', machine);
  if (!problem) return undefined;
  // A version check that timed out is repeated here, and may succeed.
  const { kind } = machine.inspect('docker');
  if (kind === 'usable') return undefined;
  if (kind === 'unusable') return `${problem.cause}: ${problem.fix}`;
  const reason = 'dockerd is not installed';
  if (!machine.manager) return reason;
  const { tool } = machine.manager;
  if (!assumeYes && !isInteractive()) return `${reason} (pass --yes to install it with ${tool})`;
  if (!assumeYes && !(await confirm(`No Docker Engine is installed. Install one with ${tool}?`, true))) return reason;
  const { packages, problems } = await planDependencies([...ENGINE_DEPENDENCIES, 'perl'], progress, machine);
  if (problems.length > 0) return problems.join('; ');
  await (await import('../../dependencies/install-dependencies.js')).installPackages(packages, progress);
  return dependencyProblem('docker', machine)?.cause;
}

async function startDaemon(
  docker: DockerAddress,
  { dataDirectory, progress }: { dataDirectory: string; progress: Progress },
): Promise<Engine> {
  const logPath = path.join(dataDirectory, 'dockerd.log');
  const hasSystemd = existsSync('/run/systemd/system');
  await progress.step('Starting dockerd', async () => {
    if (hasSystemd) await runVisibly('systemctl', ['start', 'docker']);
    else startDetached(logPath);
    for (let tries = 0; tries < startTriesMax && !(await isEngineReachable(docker)); tries++) await pause(startPauseMs);
  });
  if (await isEngineReachable(docker)) return { kind: 'answers', docker };
  return { kind: 'absent', reason: `dockerd failed to start; see ${hasSystemd ? 'journalctl -u docker' : logPath}` };
}

const DAEMON_FILE = '/etc/docker/daemon.json';

function startDetached(logPath: string): void {
  const log = openSync(logPath, 'a');
  // Log only errors, because dockerd writes ten lines per container. It rejects a flag that its configuration file also
  // sets.
  const hasLevel = existsSync(DAEMON_FILE) && readFileSync(DAEMON_FILE, 'utf8').includes('"log-level"');
  // Docker 29 runs nft, which on npm's PATH is an unrelated JavaScript tool.
  const env = serverEnvironment({ PATH: searchedDirectories().join(':') });
  startProgram('dockerd', hasLevel ? [] : ['--log-level', 'error'], {
    env,
    detached: true,
    stdio: ['ignore', log, log],
  }).unref();
  closeSync(log);
}

export const isEngineReachable = async (docker: DockerAddress): Promise<boolean> =>
  (await findEngineProblem(docker)) === undefined;

/** An engine from a snap has no dockerd on the PATH. A second engine would take over its socket. */
export const hasUnpackagedEngine = async (): Promise<boolean> =>
  !onPath('dockerd') && (await isEngineReachable({ socketPath: systemSocket }));

/** Returns why the engine does not respond to a ping, or undefined if it does. */
export async function findEngineProblem(docker: DockerAddress): Promise<string | undefined> {
  const { protocol, ...connection } = dockerOptions(docker);
  const { get } = protocol === 'https' ? await import('node:https') : http;
  return new Promise((resolve) => {
    const request = get({ ...connection, path: '/_ping', timeout: answerDeadlineMs }, (response) => {
      response.resume();
      resolve(response.statusCode === 200 ? undefined : `the server at ${dockerHostOf(docker)} is not a Docker Engine`);
    });
    request.on('error', (error) => resolve(describePingError(docker, error)));
    request.on('timeout', () => request.destroy());
  });
}

/** Distinguishes a missing permission from a missing engine. */
function describePingError(docker: DockerAddress, { code, message }: NodeJS.ErrnoException): string {
  const dockerHost = dockerHostOf(docker);
  if (code === 'EACCES')
    return `permission denied for the Docker Engine at ${dockerHost}: add this user to the docker group (as root: usermod -aG docker USER), then log in again`;
  const isPlain = code === undefined || ['ENOENT', 'ECONNREFUSED', 'ECONNRESET'].includes(code);
  return `no Docker Engine is reachable at ${dockerHost}${isPlain ? '' : ` (${message})`}`;
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
