/**
 * Runs a host executable as root through the Docker Engine, for an agent that is not root. The process enters the mount
 * namespace of the process that starts the engine's containers. Its mounts are therefore visible to pods, even if the
 * engine is rootless or has its own mount namespace.
 */
import { existsSync, realpathSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type { ContainerCreateOptions } from 'dockerode';
import type { Clock } from '../../runtime/process/clock.js';
import type { RootNeeds, RootProcess } from '../../runtime/process/root-process.js';
import type { DockerAddress } from './docker-address.js';
import { requestAttach } from './docker/attach-request.js';
import { Engine } from './docker/engine.js';
import { FrameParser } from './docker/frames.js';
import type { DockerInfo } from './docker/host-info.js';
import { labels } from './identity.js';
import { ensurePauseImage, PAUSE_IMAGE } from './docker/pause-image.js';
import { removeForcibly } from './docker/remove.js';

export interface RootProcessOptions {
  readonly docker: DockerAddress;
  /** Lets `troupe down` find the containers that a killed agent left behind. */
  readonly clusterId: string;
  readonly clock: Clock;
}

/** The host's executables and libraries are mounted, because the image has none. */
const userland = ['/bin', '/sbin', '/lib', '/lib64', '/usr'];
/**
 * The capabilities needed to enter namespaces, mount, kill processes and access any file. A privileged container would
 * request all capabilities, which some machines do not have.
 */
const capabilities = [
  'CHOWN',
  'DAC_OVERRIDE',
  'DAC_READ_SEARCH',
  'FOWNER',
  'FSETID',
  'KILL',
  'SYS_ADMIN',
  'SYS_CHROOT',
  'SYS_PTRACE',
];
/** Where the host's /proc is mounted. The container's own /proc may show only its own processes. */
const machineProc = '/machine-proc';
/** Enters the mount namespace of the container's parent, which is the host process that started it. */
const entering = `
while read -r name value; do
  [ "$name" = PPid: ] && parent=$value
done < ${machineProc}/self/status
exec nsenter "-m${machineProc}/$parent/ns/mnt" "$@"
`;

/** A counter for recognizable container names. */
let startedCount = 0;

/** Throws RuntimeError. */
export async function startRootProcess(
  { docker, clusterId, clock }: RootProcessOptions,
  command: readonly string[],
  needs: RootNeeds = {},
): Promise<RootProcess> {
  const engine = new Engine(docker, clock);
  await ensurePauseImage(engine);
  const { SecurityOptions = [] }: DockerInfo = await engine.call((api) => api.info());
  const isRootless = SecurityOptions.includes('name=rootless');
  const { id } = await engine.runLimited((api) =>
    api.createContainer(containerOf(command, clusterId, isRootless, needs)),
  );
  try {
    const attached = await attach(engine, id);
    await engine.urgent((api) => api.getContainer(id).start(), 'start-failed');
    return attached;
  } catch (error) {
    await removeForcibly(engine, id).catch(() => {});
    throw error;
  }
}

function containerOf(
  command: readonly string[],
  clusterId: string,
  isRootless: boolean,
  needs: RootNeeds,
): ContainerCreateOptions {
  const bind = (directory: string, target = directory) => ({
    Type: 'bind' as const,
    Source: realpathSync(directory),
    Target: target,
  });
  const programs = userland
    .filter((directory) => existsSync(directory))
    .map((directory) => ({ ...bind(directory), ReadOnly: true }));
  return {
    name: `troupe_root_${process.pid}_${++startedCount}`,
    Image: PAUSE_IMAGE,
    Entrypoint: ['/bin/sh', '-c', entering, 'sh'],
    Cmd: [...command],
    User: '0:0',
    Labels: { [labels.cluster]: clusterId, [labels.type]: 'root' },
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      AutoRemove: true,
      CapDrop: ['ALL'],
      CapAdd: [...capabilities, ...(needs.capabilities ?? [])],
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
      // A rootless engine may not join the host's PID namespace.
      ...(isRootless ? {} : { PidMode: 'host' }),
      UsernsMode: 'host',
      NetworkMode: needs.hasNetwork ? 'host' : 'none',
      LogConfig: { Type: 'none', Config: {} },
      Mounts: [...programs, bind('/proc', machineProc)],
    },
  };
}

/** Attaches before the container starts, so that no output is missed. */
async function attach(engine: Engine, id: string): Promise<RootProcess> {
  const connection = await engine.call((api) => requestAttach(api, id, { stdin: true, stdout: true, stderr: true }));
  const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  stdin.pipe(connection);
  const frames = new FrameParser();
  connection.on('data', (chunk: Buffer) => {
    for (const { source, data } of frames.push(chunk)) (source === 'stdout' ? stdout : stderr).write(data);
  });
  connection.on('error', () => {}); // A close event follows.
  connection.once('close', () => {
    stderr.end();
    stdout.end();
  });
  return { stdin, stdout, stderr, kill: () => void removeForcibly(engine, id).catch(() => {}) };
}
