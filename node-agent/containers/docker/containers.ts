/** Creates, starts, inspects, updates and removes pods' containers in Docker. */
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ContainerInspectInfo } from 'dockerode';
import { OomKills } from '../../cgroups/oom-kills.js';
import {
  type ContainerResources,
  type ContainerSpec,
  type ContainerState,
  RuntimeError,
} from '../container-runtime.js';
import { containerOptions, resourceOptions } from './container-options.js';
import { requestCreate } from './create-request.js';
import { type Engine, messageOf } from './engine.js';
import { type Labels, labels, type Owner, podOf } from '../identity.js';
import { containerNameOf } from './names.js';
import { openFilesFor } from './open-files.js';
import { removeForcibly } from './remove.js';
import type { DockerSandboxes } from './sandboxes.js';

/** The kubelet's seccomp directory, where tools install profiles. */
const SECCOMP_PROFILES = '/var/lib/kubelet/seccomp';
const SIGNALLED = 128;
const SIGKILL_EXIT = 137;
const MEMORY_BYTES_MIN = 6 * 1024 ** 2;

/** Docker uses the year 1 for "never". */
function timeOf(text: string | undefined): number | undefined {
  const ms = text ? Date.parse(text) : Number.NaN;
  return ms > 0 ? ms : undefined;
}

function stateNameOf(status: string): ContainerState['state'] {
  if (status === 'exited' || status === 'dead' || status === 'removing') return 'exited';
  return status === 'created' ? 'created' : 'running'; // A paused container counts as running for its pod.
}

function exitOf({ State: state }: ContainerInspectInfo): Partial<ContainerState> {
  const { ExitCode: exitCode } = state;
  return {
    exitCode,
    ...(exitCode > SIGNALLED && exitCode < SIGNALLED + 65 ? { signal: exitCode - SIGNALLED } : {}),
    // Docker also sets OOMKilled if only a child was killed and the container later exited by itself.
    oomKilled: state.OOMKilled && exitCode === SIGKILL_EXIT,
    // Different Docker processes record the two times, so a short-lived container can appear to finish before it
    // started.
    finishedAtMs: Math.max(timeOf(state.FinishedAt) ?? 0, timeOf(state.StartedAt) ?? 0) || undefined,
  };
}

function containerStateOf(found: ContainerInspectInfo): ContainerState {
  const known: Labels = found.Config.Labels;
  const state = stateNameOf(found.State.Status);
  return {
    id: found.Id,
    pod: podOf(known),
    name: known[labels.containerName] ?? '',
    kind: (known[labels.containerKind] ?? 'main') as ContainerState['kind'],
    attempt: Number(known[labels.attempt] ?? 0),
    state,
    ...(state === 'exited' ? exitOf(found) : {}),
    ...(found.State.Error ? { error: found.State.Error } : {}),
    createdAtMs: Date.parse(found.Created),
    startedAtMs: timeOf(found.State.StartedAt),
    image: found.Config.Image,
    imageId: found.Image,
    labels: known,
  };
}

/** Checked here because Docker's own error does not name the pod field to fix. */
function checkMemory({ memoryBytes }: ContainerResources): void {
  if (memoryBytes === undefined || memoryBytes >= MEMORY_BYTES_MIN) return;
  const reason = `the memory limit of ${memoryBytes} bytes is below Docker's minimum of 6Mi`;
  throw new RuntimeError('invalid', `${reason}: increase resources.limits.memory`);
}

export class DockerContainers {
  private readonly oomKills = new OomKills();

  constructor(
    private readonly engine: Engine,
    private readonly owner: Owner,
    private readonly sandboxes: DockerSandboxes,
  ) {}

  async create(sandboxId: string, spec: ContainerSpec, onWarning?: (message: string) => void): Promise<string> {
    checkMemory(spec.resources);
    const isPodman = await this.engine.isPodman();
    if (isPodman) (await import('./podman.js')).checkMountPaths(spec.mounts);
    const sandbox = await this.sandboxes.namespaces(sandboxId);
    const machine = {
      oomScoreAdjMin: await this.sandboxes.oomScoreAdjMin(),
      seccompProfile: await this.seccompProfile(spec, isPodman),
      isPodman,
      openFiles: sandbox.pid ? await openFilesFor(sandbox.pid) : undefined,
    };
    if (spec.cgroupParent) this.oomKills.watch(spec.cgroupParent);
    const options = containerOptions(spec, this.owner, sandbox, machine);
    try {
      const { id, warnings } = await this.engine.urgent((docker) => requestCreate(docker, options));
      for (const warning of warnings) onWarning?.(warning);
      return id;
    } catch (error) {
      const existing = await this.inspect(containerNameOf(spec));
      if (existing) return existing.Id;
      throw /No such image/i.test(messageOf(error)) ? new RuntimeError('image-not-found', messageOf(error)) : error;
    }
  }

  /** Idempotent. Throws `start-failed` with the engine's message, for example if the executable does not exist. */
  async start(id: string): Promise<void> {
    await this.engine.urgent((docker) => docker.getContainer(id).start(), 'start-failed');
  }

  async find(id: string): Promise<ContainerState | undefined> {
    const found = await this.inspect(id);
    return found && containerStateOf(this.withOomKill(found));
  }

  /** Adds an OOM kill that the engine has missed. */
  private withOomKill(found: ContainerInspectInfo): ContainerInspectInfo {
    const { State: state, HostConfig: config } = found;
    if (state.Running && config.CgroupParent) this.oomKills.watch(config.CgroupParent);
    const wasKilled = !state.Running && (state.OOMKilled || state.ExitCode === SIGKILL_EXIT);
    if (!wasKilled || !this.oomKills.explains(config.CgroupParent, found.Id)) return found;
    return { ...found, State: { ...state, OOMKilled: true } };
  }

  /**
   * Idempotent. Throws `not-found`, or `invalid` if the engine rejects the update or the container uses more memory
   * than the new limit, for which cgroup v2 would kill it immediately.
   */
  async updateResources(id: string, resources: ContainerResources): Promise<void> {
    const { memoryBytes } = resources;
    const used = memoryBytes === undefined ? 0 : await (await import('./held-memory.js')).heldMemoryOf(this.engine, id);
    if (memoryBytes !== undefined && used >= memoryBytes)
      throw new RuntimeError(
        'invalid',
        `attempting to set memory limit (${memoryBytes}) below current usage (${used})`,
      );
    await this.engine.call((docker) => docker.getContainer(id).update(resourceOptions(resources)));
  }

  /** Only root can read the log files. For other users they count as zero. */
  async written(id: string): Promise<{ layerBytes: number; logBytes: number } | undefined> {
    const answer = await this.engine.read(`/containers/${id}/json`, { size: true }).catch((error: RuntimeError) => {
      if (error.kind === 'not-found') return undefined;
      throw error;
    });
    if (!answer) return undefined;
    const { SizeRw = 0, LogPath = '' }: { SizeRw?: number; LogPath?: string } = JSON.parse(await text(answer));
    const files = await readdir(dirname(LogPath)).catch(() => []);
    // Older files are kept for the log archive. A pod must not be evicted for more logs than a kubelet would keep.
    const logs = files.filter((file) => file.startsWith(basename(LogPath)) && !/\.[5-9]$/.test(file));
    const sizes = await Promise.all(logs.map((file) => stat(join(dirname(LogPath), file)).catch(() => ({ size: 0 }))));
    return { layerBytes: SizeRw, logBytes: sizes.reduce((sum, { size }) => sum + size, 0) };
  }

  remove(id: string): Promise<void> {
    return removeForcibly(this.engine, id);
  }

  private inspect(id: string): Promise<ContainerInspectInfo | undefined> {
    return this.engine.find((docker) => docker.getContainer(id).inspect());
  }

  private async seccompProfile({ security }: ContainerSpec, isPodman: boolean): Promise<string | undefined> {
    if (typeof security.seccomp !== 'object') return undefined;
    const file = join(SECCOMP_PROFILES, security.seccomp.localhostPath);
    const profile = await readFile(file, 'utf8').catch(() => {
      throw new RuntimeError('invalid', `cannot load seccomp profile "${file}"`);
    });
    return isPodman ? file : profile;
  }
}
