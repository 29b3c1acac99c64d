/** A Docker Engine for one run of the tests, in a network namespace of its own: its bridge, firewall rules and forwarding never reach the machine's network. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { chosenDocker } from '../../server/node/chosen-docker.js';
import { answers, type Engine, ensureEngine, whyNotInstalled } from '../../server/node/docker-engine.js';
import type { Progress } from '../../server/process/progress.js';
import { isAnybodyThere } from '../../server/process/question.js';

/** Not below the build folder: the path of a unix socket has at most 107 characters. */
const parentFolder = '/var/tmp';
const startTriesMax = 1_800;
const startPauseMs = 100;
const stopDeadlineMs = 30_000;

const engineFunctions = fileURLToPath(new URL('../../../tools/engine.sh', import.meta.url));

/** The engine ends, and its folder goes, when this shell's standard input closes: that happens at every end of the tests' process, also by SIGKILL. A line restarts it. */
const script = `
trap 'cd /; rm -rf "$1"' EXIT
cd "$1"
eval "$3"
. "$2"
start_engine "$1" > /dev/null || exit 1
# As most machines do, it has an address at which others would reach it.
busybox ip link add outside type bridge
busybox ip address add 192.168.77.2/24 dev outside
busybox ip link set outside up
end_engine() {
  kill $dockerd; wait $dockerd
  kill $containerd; wait $containerd
}
while read -r _; do
  end_engine
  start_engine "$1" > /dev/null || exit 1
  echo restarted
done
end_engine
`;

/**
 * Replaces /var/lib with a view that has everything but the kubelet directory. Only one kubelet or cluster of a machine
 * can own that directory, and the plugin tests must not depend on whether the machine has one. The view is assembled
 * outside the engine's directory, which is deleted recursively.
 */
const hideKubeletDirectory = `
mount -t tmpfs -o mode=755 tmpfs /mnt || exit 1
for entry in /var/lib/*; do
  [ -d "$entry" ] && [ "$entry" != /var/lib/kubelet ] || continue
  mkdir "/mnt/\${entry##*/}" && mount --rbind "$entry" "/mnt/\${entry##*/}" || exit 1
done
mount --move /mnt /var/lib || exit 1
`;

export interface TestEngineOptions {
  /** Gives the engine, and commands that enter it, a mount namespace with a /var/lib/kubelet of their own. */
  readonly isolateMounts?: boolean;
}

export interface TestEngine {
  readonly engine: Engine;
  /** What stands before a command so that it runs in the engine's network. */
  readonly entering: readonly string[];
  /** Resolves when the engine and its folder are gone. Repeatable. */
  readonly end: () => Promise<void>;
}

export interface OwnEngine extends TestEngine {
  /** This process has started all others of the engine. */
  readonly pid: number;
  /** As `systemctl restart docker` does, which ends all containers. Rejects where it doesn't answer again. */
  readonly restart: () => Promise<void>;
}

/** The engine that DOCKER_HOST names, if it answers; else one of the tests' own, which only root can start; else the machine's, if there is one. */
export async function testEngine(dataFolder: string, progress: Progress): Promise<TestEngine> {
  // Whoever runs the tests wants what they need; the question is for those who sit there.
  const options = { assumeYes: Boolean(process.env['CI']) || !isAnybodyThere(), dataFolder, progress };
  const docker = chosenDocker();
  const isNamed = Boolean(process.env['DOCKER_HOST']) && (await answers(docker));
  if (isNamed || process.platform !== 'linux' || process.getuid?.() !== 0)
    return { engine: await ensureEngine(docker, options), entering: [], end: async () => {} };
  const why = await whyNotInstalled(options);
  if (why !== undefined) return { engine: { kind: 'absent', why }, entering: [], end: async () => {} };
  return startTestEngine(parentFolder, { isolateMounts: true });
}

/** Needs root, dockerd, containerd and busybox. Its files are on the disk of `parent`. */
export async function startTestEngine(
  parent = parentFolder,
  { isolateMounts }: TestEngineOptions = {},
): Promise<OwnEngine> {
  const folder = mkdtempSync(path.join(parent, 'troupe-engine-'));
  const namespaces = isolateMounts ? ['--net', '--mount', '--propagation=slave'] : ['--net'];
  const args = [folder, engineFunctions, isolateMounts ? hideKubeletDirectory : ''];
  const shell = spawn('unshare', [...namespaces, 'sh', '-c', script, 'troupe-test-engine', ...args], {
    detached: true, // The terminal's Ctrl-C is for the tests; the engine ends after them.
    stdio: 'pipe',
  });
  let log = '';
  shell.stderr.on('data', (bytes: Buffer) => (log = (log + bytes.toString()).slice(-2_000)));
  shell.stdout.resume();
  const docker = { socketPath: path.join(folder, 'docker.sock') };
  const restart = async () => {
    shell.stdin.write('\n');
    await Promise.race([once(shell.stdout, 'data'), once(shell, 'exit')]);
    if (!(await comesUp(shell, docker))) throw new Error(`the Docker Engine did not start again: ${log.trim()}`);
  };
  const own = { pid: shell.pid!, restart, end: () => endOf(shell) };
  // Entering a mount namespace resets the working directory.
  const mounts = isolateMounts ? [`--mount=/proc/${shell.pid}/ns/mnt`, 'env', `--chdir=${process.cwd()}`] : [];
  const entering = ['nsenter', `--net=/proc/${shell.pid}/ns/net`, ...mounts];
  if (await comesUp(shell, docker)) return { ...own, engine: { kind: 'answers', docker }, entering };
  await own.end();
  const why = `no Docker Engine could be started in a network of its own: ${log.trim()}`;
  return { ...own, engine: { kind: 'absent', why }, entering: [] };
}

async function comesUp(shell: ChildProcess, docker: DockerAddress): Promise<boolean> {
  for (let tries = 0; tries < startTriesMax && shell.exitCode === null; tries++) {
    if (await answers(docker)) return true;
    await pause(startPauseMs);
  }
  return false;
}

async function endOf(shell: ChildProcess): Promise<void> {
  shell.stdin?.end();
  if (shell.exitCode !== null || shell.signalCode !== null) return;
  await Promise.race([once(shell, 'exit'), pause(stopDeadlineMs, undefined, { ref: false })]);
}
