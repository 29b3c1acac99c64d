/**
 * The view from the node's container onto the engine's machine. The engine resolves pods' bind mounts in its own mount
 * namespace, so the agent's data directory must have the same path in both, and mounts in it must propagate. Docker
 * Desktop supports neither for bind mounts, so the container mounts what it needs from that namespace itself.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import type { DockerInfo } from '../../../node-agent/containers/docker/host-info.js';
import { performRootTask, type RootWork } from '../../../node-agent/root-work/root-tasks.js';
import { isMounted, unmount } from '../../../node-agent/volumes/mounts.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { type ProgramError, runProgram } from '../../../runtime/programs/run-program.js';
import { nodeContainerName } from '../../../server/node/container/container-record.js';
import { ENGINE_SOCKET, VOLUME_MOUNT } from '../../../server/node/container/messages.js';
import { findEngineProblem } from '../../../server/node/runtimes/docker-engine.js';

/** Node cannot change its mount namespace. The arguments are a process in the engine's namespace, and an operation. */
export const MOUNTING = String.raw`
use strict;
use warnings;
my ($pid, $operation, $source, $target) = @ARGV;
my ($cwd, $none) = (-100, '');
my ($bind, $recursive, $private, $shared, $detach) = (0x1000, 0x4000, 0x40000, 0x100000, 2);
sub check { $_[0] >= 0 or die "$_[1]: $!\n"; $_[0] }
open(my $own, '<', '/proc/self/ns/mnt') or die "open the container's namespace: $!\n";
open(my $engine, '<', "/proc/$pid/ns/mnt") or die "open the engine's namespace: $!\n";
check(syscall($SYS{setns}, fileno $engine, 0), "enter the engine's namespace");
if ($operation eq 'release') {
  1 while syscall($SYS{umount2}, $source, $detach) == 0;
  rmdir $source;
  exit;
}
if ($operation eq 'share') {
  if (join(' ', (stat $source)[0, 1]) ne join(' ', (stat $target)[0, 1])) {
    1 while syscall($SYS{umount2}, $target, $detach) == 0;
    mkdir $target, 0700;
    check(syscall($SYS{mount}, $source, $target, 0, $bind, 0), "mount $target");
    check(syscall($SYS{mount}, 0, $target, 0, $private, 0), "make $target private");
  }
  check(syscall($SYS{mount}, 0, $target, 0, $shared, 0), "make $target shared");
  $source = $target;
}
my $tree = check(syscall($SYS{open_tree}, $cwd, $source, $operation eq 'mount' ? 1 : 0x8001), "open $source");
check(syscall($SYS{setns}, fileno $own, 0), "return to the container's namespace");
check(syscall($SYS{move_mount}, $tree, $none, $cwd, $target, 4), "mount $target");
check(syscall($SYS{mount}, 0, $target, 0, $recursive | $private, 0), "make $target private") if $operation ne 'share';
`;

/** `share` first mounts the source at the target in the engine's namespace. `mount` leaves out mounts below it. */
type Operation = 'share' | 'mount' | 'mount-tree' | 'release';

/** On a tmpfs, so it lasts as long as the container's mounts. */
const MOUNTED_MARK = '/run/is-mounted';
/** For the free space of images, and for the settings of pods' slices. */
const OPTIONAL_DIRECTORIES = ['/var/lib/containerd', '/run/systemd'];
/** Linux's own limit. */
const LINKS_MAX = 40;

export class EngineMachine {
  private constructor(
    /** The container's parent process, which is in the engine's namespaces. */
    private readonly pid: string,
    readonly dataDirectory: string,
    /** Docker's network mode for pods that use the node's network. */
    readonly hostNetwork: string,
  ) {}

  /** Mounts the data directory, the cgroups and the engine's files. Idempotent. Throws a one-line Error. */
  static async open(clusterId: string): Promise<EngineMachine> {
    const docker = { socketPath: ENGINE_SOCKET };
    const problem = await findEngineProblem(docker);
    if (problem !== undefined) throw new Error(problem);
    const [engine, name] = [new Engine(docker, new SystemClock()), nodeContainerName(clusterId)];
    const own = await engine.find((api) => api.getContainer(name).inspect());
    if (!own) throw new Error("the socket on the engine's machine belongs to another Docker Engine");
    const [, parent = ''] = /^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${own.State.Pid}/status`, 'utf8')) ?? [];
    const machine = new EngineMachine(parent, `/run/${name}`, own.HostConfig.NetworkMode!);
    // On the engine's machine, the volume's root hides the mode of its mount point. The engine creates it for everyone.
    chmodSync(VOLUME_MOUNT, 0o700);
    if (existsSync(MOUNTED_MARK)) return machine;
    const { Mountpoint } = await engine.call((api) => api.getVolume(name).inspect());
    const { DockerRootDir = '/var/lib/docker' }: DockerInfo = await engine.call((api) => api.info());
    await machine.#run('share', Mountpoint, machine.dataDirectory);
    await machine.#run('mount-tree', '/sys/fs/cgroup');
    for (const directory of [DockerRootDir, ...OPTIONAL_DIRECTORIES])
      if (existsSync(machine.#resolve(directory))) await machine.#run('mount', directory);
    writeFileSync(MOUNTED_MARK, '');
    return machine;
  }

  /** Where this process sees the root directory of the engine's machine. */
  get hostRoot(): string {
    return `/proc/${this.pid}/root`;
  }

  /** Paths of hostPath volumes are those of the engine's machine. */
  readonly asRoot: RootWork = async (task) => {
    if (task.kind === 'host-path') {
      const hostPath = { ...task.hostPath, path: this.#resolve(task.hostPath.path) };
      return performRootTask({ ...task, hostPath }).catch((error: Error) => {
        error.message = error.message.replaceAll(hostPath.path, task.hostPath.path);
        throw error;
      });
    }
    if (task.kind !== 'sub-path' || task.volume.startsWith(`${this.dataDirectory}/`)) return performRootTask(task);
    const volume = mkdtempSync('/run/volume-');
    try {
      await this.#run('mount-tree', task.volume, volume);
      await performRootTask({ ...task, volume });
    } finally {
      if (await isMounted(volume)) await unmount(volume);
      rmdirSync(volume);
    }
  };

  /** Removes the data directory's mount from the engine's machine. */
  release(): Promise<void> {
    return this.#run('release', this.dataDirectory);
  }

  async #run(operation: Operation, source: string, target = source): Promise<void> {
    if (!statSync(target, { throwIfNoEntry: false })) mkdirSync(target, { recursive: true });
    const args = perlArguments(MOUNTING, [this.pid, operation, source, target]);
    await runProgram('perl', args).catch(({ stderr }: ProgramError) => {
      throw new Error(`failed to ${stderr.trim()} (the engine's machine needs Linux 5.2 or later)`);
    });
  }

  /** Returns this process's path for a path of the engine's machine. The kernel would follow links from our root. */
  #resolve(file: string): string {
    const root = this.hostRoot;
    const rest = file.split('/');
    let [resolved, links] = ['/', 0];
    for (let name = rest.shift(); name !== undefined; name = rest.shift()) {
      const next = path.join(resolved, name);
      const target = linkTargetOf(`${root}${next}`);
      if (target === undefined) resolved = next;
      else if (++links > LINKS_MAX) throw new Error(`${file} has too many levels of symbolic links`);
      else rest.unshift(...target.split('/'));
      if (target?.startsWith('/')) resolved = '/';
    }
    return `${root}${resolved}`;
  }
}

function linkTargetOf(file: string): string | undefined {
  try {
    return readlinkSync(file);
  } catch {
    return undefined;
  }
}
