/**
 * Implements the container runtime on a Docker Engine or Podman, through dockerode. All state that must survive the
 * agent is in container names and labels; this class only caches.
 */
import { hostname, release } from 'node:os';
import path from 'node:path';
import type Docker from 'dockerode';
import { existsSync } from 'node:fs';
import type { Readable } from 'node:stream';
import type { ContainerInfo } from 'dockerode';
import type { BusStream } from '../../bus/stream.js';
import { agentLimits } from '../agent-limits.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { LogOptions } from '../../schemas/messages/node-link.js';
import {
  type ContainerResources,
  type ContainerRuntime,
  type ContainerSpec,
  type ContainerState,
  type ContainerUsage,
  type LogFile,
  type LogRange,
  type RegistryAuth,
  type RemovalHooks,
  type RuntimeEvent,
  type RuntimeInfo,
  type Sandbox,
  type SandboxSpec,
  RuntimeError,
} from './container-runtime.js';
import { arePodCgroupsCurrent, type PodCgroup } from '../cgroups/cgroup-shares.js';
import type { DockerAddress } from './docker-address.js';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import { DockerContainers } from './docker/containers.js';
import { LOG_FILES } from './docker/container-options.js';
import { readCriLog } from './docker/cri-log.js';
import { Engine } from './docker/engine.js';
import { DockerEvents } from './docker/events.js';
import { DockerExec } from './docker/exec.js';
import { type DockerInfo, logDirectoryOf, runtimeInfo } from './docker/host-info.js';
import { labels, type Owner, ownerFilter } from './identity.js';
import { readAllFiles, readDirectory } from './docker/image-files.js';
import { DockerImages } from './docker/images.js';
import { DockerLogs } from './docker/logs.js';
import { removeNetworks } from './docker/network.js';
import { OutOfMemory } from './docker/out-of-memory.js';
import { dialSandbox } from './docker/port-forward.js';
import { DockerSandboxes } from './docker/sandboxes.js';
import { Stopper } from './docker/stopper.js';
import { forward } from './forward.js';
import type { HostPorts } from './host-ports.js';
import type { LoginSource } from './node-logins.js';
import type { PodInterfaces } from './pod-interfaces.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { listAnonymousVolumes } from './docker/anonymous-volumes.js';

export interface DockerRuntimeOptions extends LoginSource {
  readonly docker: Docker | DockerAddress;
  readonly nodeName: string;
  readonly clusterId: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Runs the tasks that require root. */
  readonly asRoot: RootWork;
  /** The agent is not root, so `asRoot` sends its tasks to a helper process. */
  readonly isRootless?: boolean;
  /** Starts processes as root. Defaults to child processes of this one. */
  readonly startAsRoot?: StartAsRoot;
  /**
   * The Docker network for pods. Unless it is Docker's default `bridge`, it is created on demand and removed by
   * `removeNetworks`.
   */
  readonly network?: string;
  /** Sets up pod network interfaces in place of Docker, where possible. */
  readonly interfaces?: PodInterfaces | undefined;
  /** Forwards host ports to the pods that `interfaces` has connected. */
  readonly hostPorts?: HostPorts | undefined;
  /** Docker's network mode for hostNetwork pods, if the agent runs in a container. */
  readonly hostNetwork?: string | undefined;
}

/** Short, because no pod on the node can start in the meantime. */
const STRANDED_GRACE_SECONDS = 2;
/** Podman starts several programs, including the package manager, to answer each query. */
const PODMAN_INFO_TTL_MS = 600_000;

const byId = <T extends { readonly id: string }>(all: readonly T[]): ReadonlyMap<string, T> =>
  new Map(all.map((item) => [item.id, item]));

/** Inspects the listed containers and omits those that have disappeared since. */
async function present<T>(
  listed: readonly ContainerInfo[],
  inspect: (info: ContainerInfo) => T | Promise<T | undefined>,
): Promise<T[]> {
  const found: (T | undefined)[] = await Promise.all(listed.map(async (info) => inspect(info)));
  return found.filter((result) => result !== undefined);
}

export class DockerRuntime implements ContainerRuntime {
  private readonly engine: Engine;
  private readonly owner: Owner;
  private readonly sandboxes: DockerSandboxes;
  private readonly containers: DockerContainers;
  private readonly images: DockerImages;
  private readonly execs: DockerExec;
  private readonly stopper: Stopper;
  private readonly watches = new Set<DockerEvents>();
  private removalHooks: RemovalHooks | undefined;
  /** Undefined until the engine has reported it, and if the agent cannot read it. */
  private logDirectory: string | undefined;
  /** The pod cgroup settings that were last applied. */
  private shared = '';
  private isAdopted = false;
  private podmanInfo: { readonly info: DockerInfo; readonly atMs: number } | undefined;
  private areSlicesPrepared = false;
  /**
   * The previous listing. Exited and still-running containers are not inspected again, which would dominate an idle
   * agent's CPU use.
   */
  private listed = { sandboxes: byId<Sandbox>([]), containers: byId<ContainerState>([]) };

  constructor(private readonly options: DockerRuntimeOptions) {
    const { clock, nodeName, clusterId, asRoot } = options;
    this.engine = new Engine(options.docker, clock);
    this.owner = { nodeName, clusterId };
    this.sandboxes = new DockerSandboxes(
      this.engine,
      this.owner,
      asRoot,
      options.network,
      options.interfaces,
      options.hostPorts,
      options.hostNetwork,
    );
    this.containers = new DockerContainers(this.engine, this.owner, this.sandboxes);
    this.images = new DockerImages(this.engine, clock);
    this.execs = new DockerExec(this.engine, clock, asRoot);
    this.stopper = new Stopper(this.engine, clock);
  }

  async info(): Promise<RuntimeInfo> {
    this.sandboxes.prepare().catch(() => {}); // Prepare early. Creating the first sandbox reports any failure.
    const info = await this.queryInfo();
    if (info.CgroupDriver === 'systemd') this.prepareSlices();
    const here = { name: hostname(), kernel: release() };
    const directory = this.options.isRootless ? undefined : logDirectoryOf(info, here);
    // An agent in a container may not see the engine's files.
    this.logDirectory = directory !== undefined && existsSync(directory) ? directory : undefined;
    return runtimeInfo(info, here);
  }

  /** In the background, because there may be thousands of empty slices. */
  private prepareSlices(): void {
    if (this.areSlicesPrepared) return;
    this.areSlicesPrepared = true;
    this.options.asRoot({ kind: 'prepare-slices' }).catch((error: Error) => {
      this.areSlicesPrepared = false;
      this.options.logger.warn({ error: error.message }, 'failed to stop the systemd slices of deleted pods');
    });
  }

  private async queryInfo(): Promise<DockerInfo> {
    if (!(await this.engine.isPodman()))
      return this.engine.call((docker) => docker.info(), 'invalid', agentLimits.runtimeStatusMs);
    const nowMs = this.options.clock.monotonic();
    if (!this.podmanInfo || nowMs - this.podmanInfo.atMs > PODMAN_INFO_TTL_MS) {
      const { queryPodmanInfo } = await import('./docker/podman.js');
      this.podmanInfo = { info: await queryPodmanInfo(this.engine), atMs: nowMs };
    }
    return this.podmanInfo.info;
  }

  async list(): Promise<{ sandboxes: readonly Sandbox[]; containers: readonly ContainerState[] }> {
    const filters = { label: ownerFilter(this.owner) };
    const found = await this.engine.call((docker) => docker.listContainers({ all: true, filters }));
    const isSandbox = ({ Labels }: ContainerInfo) => Labels[labels.type] === 'sandbox';
    const isWhole = await this.options.interfaces?.checkConnected?.();
    const sandboxOf = ({ Id, State, Labels }: ContainerInfo) => {
      const [known, address] = [this.listed.sandboxes.get(Id), Labels[labels.address]];
      const isUnchanged = known?.running && State === 'running' && (address === undefined || isWhole?.(address));
      return isUnchanged ? known : this.adopt(Id);
    };
    const containerOf = ({ Id, State }: ContainerInfo) => {
      const known = this.listed.containers.get(Id);
      const isUnchanged = known?.state === 'exited' || (known?.state === 'running' && State === 'running');
      return isUnchanged ? known : this.containers.find(Id);
    };
    const sandboxes = await present(found.filter(isSandbox), sandboxOf);
    const existing = byId(sandboxes);
    const rest = found.filter((container) => !isSandbox(container));
    if (!this.isAdopted) await this.guardStranded(rest, existing);
    for (const id of this.listed.sandboxes.keys()) if (!existing.has(id)) this.options.hostPorts?.close(id);
    // Not awaited, since pods without host ports do not depend on it.
    this.options.hostPorts
      ?.apply()
      .catch((error: Error) =>
        this.options.logger.warn(
          { error: error.message },
          'failed to apply hostPort rules; host ports may be unreachable',
        ),
      );
    const containers = await present(rest, containerOf);
    this.listed = { sandboxes: existing, containers: byId(containers) };
    return { sandboxes, containers };
  }

  /**
   * Containers keep their pod's network when its sandbox has died, so its policies must still apply. If the sandbox was
   * removed, their address is unknown, and they are stopped before the previous agent's rules are replaced.
   */
  private async guardStranded(containers: readonly ContainerInfo[], sandboxes: ReadonlyMap<string, Sandbox>) {
    const { interfaces } = this.options;
    if (!interfaces?.markAdopted) return;
    const running = containers.filter(({ State }) => State === 'running' || State === 'paused');
    await Promise.all(
      running.map(async ({ Id, Labels }) => {
        const sandbox = sandboxes.get(Labels[labels.sandbox] ?? '');
        if (sandbox) this.sandboxes.hold(sandbox);
        else await this.stopper.stop(Id, STRANDED_GRACE_SECONDS);
      }),
    );
    this.isAdopted = true;
    interfaces.markAdopted();
  }

  /** Adopts a sandbox. One that cannot be connected to the network is removed. */
  private adopt(id: string): Promise<Sandbox | undefined> {
    return this.sandboxes.adopt(id).catch((error: RuntimeError) => {
      if (error.kind !== 'start-failed') throw error;
      return undefined;
    });
  }

  createSandbox(spec: SandboxSpec, isWanted?: () => boolean): Promise<Sandbox> {
    return this.sandboxes.create(spec, isWanted);
  }

  sandbox(id: string): Promise<Sandbox | undefined> {
    return this.sandboxes.find(id);
  }

  stopSandbox(id: string): Promise<void> {
    return this.sandboxes.stop(id);
  }

  removeSandbox(id: string): Promise<void> {
    return this.sandboxes.remove(id);
  }

  async createContainer(
    sandboxId: string,
    spec: ContainerSpec,
    onWarning?: (message: string) => void,
  ): Promise<string> {
    const { interfaces } = this.options;
    // An adopted sandbox did not wait for its policies in `createSandbox`.
    if (interfaces?.waitForPolicies && !(await this.sandboxes.namespaces(sandboxId)).hostNetwork)
      await interfaces.waitForPolicies(spec.pod.uid);
    if (spec.loopbackDnsServer) await this.sandboxes.redirectLoopbackDns(sandboxId, spec.loopbackDnsServer);
    return this.containers.create(sandboxId, spec, onWarning);
  }

  startContainer(id: string): Promise<void> {
    return this.containers.start(id);
  }

  container(id: string): Promise<ContainerState | undefined> {
    return this.containers.find(id);
  }

  updateResources(id: string, resources: ContainerResources): Promise<void> {
    return this.containers.updateResources(id, resources);
  }

  async applyPodCgroups(pods: readonly PodCgroup[]): Promise<void> {
    const { asRoot } = this.options;
    const text = JSON.stringify(pods);
    // Avoids starting a root helper process for nothing.
    if (this.options.isRootless && text === this.shared && arePodCgroupsCurrent(pods)) return;
    await asRoot({ kind: 'shares', pods });
    this.shared = text;
  }

  written(id: string) {
    return this.containers.written(id);
  }

  stopContainer(id: string, graceSeconds: number): Promise<void> {
    return this.stopper.stop(id, graceSeconds);
  }

  async removeContainer(id: string): Promise<void> {
    await this.removalHooks?.before(id);
    await this.containers.remove(id);
    this.removalHooks?.after(id);
  }

  onRemoval(hooks: RemovalHooks): void {
    this.removalHooks = hooks;
  }

  image(reference: string, platform?: string) {
    return this.images.find(reference, platform);
  }

  async logins(reference: string) {
    return this.options.logins?.(reference);
  }

  pullImage(
    reference: string,
    auth: RegistryAuth | undefined,
    onProgress?: (text: string) => void,
    silenceMs?: number,
    platform?: string,
  ) {
    return this.images.pull(reference, auth, onProgress, silenceMs, platform);
  }

  unpackImage(id: string, into: (archive: Readable) => Promise<void>): Promise<void> {
    return readAllFiles(this.engine, this.owner, id, into);
  }

  readImageDirectory(id: string, directory: string, reader: string, into: (archive: Readable) => Promise<void>) {
    return readDirectory(this.engine, this.owner, id, directory, reader, into);
  }

  listAnonymousVolumes(id: string) {
    return listAnonymousVolumes(this.engine, id);
  }

  async holdImage(sandboxId: string, image: { readonly id: string; readonly name: string }): Promise<void> {
    await (await import('./docker/image-holder.js')).holdImage(this.engine, this.owner, sandboxId, image);
  }

  listImages() {
    return this.images.list();
  }

  removeImage(name: string): Promise<void> {
    return this.images.remove(name);
  }

  execSync(id: string, command: readonly string[], timeoutMs: number) {
    return this.execs.runSync(id, command, timeoutMs);
  }

  exec(id: string, options: Parameters<ContainerRuntime['exec']>[1], stream: BusStream): Promise<number> {
    return this.execs.run(id, options, stream);
  }

  attach(id: string, options: Parameters<ContainerRuntime['attach']>[1], stream: BusStream): Promise<void> {
    return this.execs.attach(id, options, stream);
  }

  logs(id: string, options: LogOptions, stream: BusStream): Promise<void> {
    return new DockerLogs(this.engine, this.options.clock).write(id, options, stream);
  }

  logFile(id: string): LogFile | undefined {
    if (!this.logDirectory) return undefined;
    const file = path.join(this.logDirectory, id, `${id}-json.log`);
    return { path: file, format: 'docker-json', rotatedMax: LOG_FILES - 1 };
  }

  readLog(id: string, range: LogRange, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return readCriLog(this.engine, id, range, signal);
  }

  async stats(id: string): Promise<ContainerUsage | undefined> {
    const options = { stream: false, 'one-shot': true } as const;
    const found = await this.engine.find((docker) => docker.getContainer(id).stats(options));
    return found && (await import('./docker/stats.js')).engineStats(found);
  }

  async networkNamespace(sandboxId: string): Promise<number> {
    return (await this.sandboxes.target(sandboxId)).pid;
  }

  async portForward(sandboxId: string, port: number, stream: BusStream): Promise<void> {
    const target = await this.sandboxes.target(sandboxId);
    await forward(await dialSandbox(target, port, this.options), stream);
  }

  watch(onEvent: (event: RuntimeEvent) => void, resync: () => void): { close(): void } {
    const { clock, logger } = this.options;
    const outOfMemory = new OutOfMemory(this.engine, this.stopper, clock);
    const handleEvent = (event: RuntimeEvent) => {
      if (event.kind === 'oom') void outOfMemory.handleEvent(event.id);
      onEvent(event);
    };
    const events = new DockerEvents(this.engine, this.owner, clock, logger, handleEvent, resync);
    this.watches.add(events);
    return {
      close: () => {
        events.close();
        this.watches.delete(events);
      },
    };
  }

  /** Removes every sandbox, container and network of this node, for `troupe down`. Idempotent. */
  async removeAll(): Promise<void> {
    const filters = { label: ownerFilter(this.owner) };
    const found = await this.engine.call((docker) => docker.listContainers({ all: true, filters }));
    const isSandbox = ({ Labels }: ContainerInfo) => Labels[labels.type] === 'sandbox';
    await Promise.all(found.filter((item) => !isSandbox(item)).map(({ Id }) => this.containers.remove(Id)));
    await Promise.all(found.filter(isSandbox).map(({ Id }) => this.sandboxes.remove(Id)));
    await removeNetworks(this.engine, this.owner);
  }

  /** Stops watching events. Containers keep running. */
  async close(): Promise<void> {
    for (const events of this.watches) events.close();
    this.watches.clear();
  }
}
