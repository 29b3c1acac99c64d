/**
 * Implements the container runtime on the Container Runtime Interface, for containerd and CRI-O. It requires root on the
 * runtime's machine. All state that must survive the agent is in labels and annotations; this class only caches.
 */
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type { BusStream } from '../../bus/stream.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { LogOptions } from '../../schemas/messages/node-link.js';
import { applyPodCgroups, type PodCgroup } from '../cgroups/cgroup-shares.js';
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
  RuntimeError,
  type RuntimeEvent,
  type RuntimeInfo,
  type Sandbox,
  type SandboxSpec,
} from '../containers/container-runtime.js';
import { removePlans } from './cni-plugin.js';
import { findIgnoredOptions } from './container-config.js';
import { wasStartAbandoned } from './container-state.js';
import { CriContainers } from './containers.js';
import { CriClient } from './cri-client.js';
import { Ctr, type CtrOptions } from './ctr.js';
import { CriEvents } from './events.js';
import { execSync } from './exec-sync.js';
import { holdConnection } from './hold-connection.js';
import { CriImages } from './images.js';
import { LogFiles } from './log-files.js';
import type { LogSource } from './logs.js';
import { findUnreadiness } from './runtime-facts.js';
import { RuntimeSetUp } from './runtime-set-up.js';
import { isOnHostNetwork } from './sandbox-config.js';
import { ensureSandboxImage } from './sandbox-image.js';
import { type NetworkPorts, SandboxNetwork } from './sandbox-network.js';
import { CriSandboxes } from './sandboxes.js';
import { layerBytesOf, usageOf } from './stats.js';
import { dialFirst, forward } from '../containers/forward.js';
import type { Owner } from '../containers/identity.js';
import type { LoginSource } from '../containers/node-logins.js';
import { PULL_SILENCE_MS } from '../containers/pull-error.js';

export interface CriRuntimeOptions extends Owner, NetworkPorts, LoginSource {
  readonly socketPath: string;
  /** For the containers' logs and for mounted images. Only this node may use it. */
  readonly directory: string;
  readonly ctr: Omit<CtrOptions, 'socketPath'>;
  /** The name under which containerd expects Troupe's own sandbox image. Absent if the runtime pulls its own. */
  readonly sandboxImage?: string | undefined;
  /** Starts the runtime again while it is unreachable. Must not reject. */
  readonly revive?: (() => Promise<void>) | undefined;
  /** An agent may be running too, so its unfinished work is not taken for leftovers. */
  readonly isGuest?: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Into = (archive: Readable) => Promise<void>;

export class CriRuntime implements ContainerRuntime {
  readonly #client: CriClient;
  readonly #ctr: Ctr;
  readonly #setUp: RuntimeSetUp;
  readonly #network: SandboxNetwork;
  readonly #images: CriImages;
  readonly #logFiles: LogFiles;
  readonly #sandboxes: CriSandboxes;
  readonly #containers: CriContainers;
  readonly #watches = new Set<CriEvents>();
  #removalHooks: RemovalHooks | undefined;
  #isAdopted: boolean;

  constructor(private readonly options: CriRuntimeOptions) {
    const { socketPath, clock, logger, sandboxImage } = options;
    this.#isAdopted = options.isGuest ?? false;
    const client = (this.#client = new CriClient(socketPath, clock, options.isGuest ? undefined : holdConnection));
    const ctr = (this.#ctr = new Ctr({ ...options.ctr, socketPath }));
    const images = (this.#images = new CriImages(client, clock));
    const network = (this.#network = new SandboxNetwork(options, options));
    const logFiles = (this.#logFiles = new LogFiles(join(options.directory, 'logs'), { client, clock, logger }));
    const setUp = (this.#setUp = new RuntimeSetUp({
      client,
      clock,
      hasOwnNetwork: network.isOwn,
      externalPlugin: options.externalPlugin,
      ensureSandboxImage: async () =>
        void (sandboxImage && (await ensureSandboxImage(sandboxImage, ctr, images, clock))),
    }));
    const report = (event: RuntimeEvent) => {
      for (const events of this.#watches) events.report(event);
    };
    this.#sandboxes = new CriSandboxes({ client, owner: options, clock, setUp, network, logFiles, report });
    this.#containers = new CriContainers({ client, owner: options, clock, setUp, images, logFiles, report });
  }

  async info(): Promise<RuntimeInfo> {
    const [{ info }, unreadiness, networkProblem] = await Promise.all([
      this.#setUp.facts(),
      findUnreadiness(this.#client, 'RuntimeReady'),
      this.#setUp.findNetworkProblem(),
    ]);
    if (unreadiness !== undefined) throw new RuntimeError('unavailable', unreadiness);
    return this.options.externalPlugin ? { ...info, callsCniPlugins: true, networkProblem } : info;
  }

  async list(): Promise<{ sandboxes: readonly Sandbox[]; containers: readonly ContainerState[] }> {
    const { interfaces, hostPorts, logger } = this.options;
    if (!this.#isAdopted) removePlans(this.options);
    const [sandboxes, listed] = await Promise.all([this.#sandboxes.list(), this.#containers.list()]);
    const containers = this.#isAdopted ? listed : await this.#removeLeftovers(sandboxes, listed);
    if (!this.#isAdopted) interfaces?.markAdopted?.();
    this.#isAdopted = true;
    // Not awaited, since pods without host ports do not depend on it.
    hostPorts
      ?.apply()
      .catch(({ message }: Error) =>
        logger.warn({ error: message }, 'failed to apply hostPort rules; host ports may be unreachable'),
      );
    return { sandboxes, containers };
  }

  /** Removes what an earlier agent left unfinished, and returns the other containers. */
  async #removeLeftovers(sandboxes: readonly Sandbox[], containers: readonly ContainerState[]) {
    // They would count as failed, which is final for a pod that does not restart its containers.
    for (const { id } of containers.filter(wasStartAbandoned)) await this.#containers.remove(id);
    this.#logFiles.retainOnly(new Set([...sandboxes, ...containers].map(({ pod }) => pod.uid)));
    await this.#ctr.unmountAll(join(this.options.directory, 'images'));
    return containers.filter((container) => !wasStartAbandoned(container));
  }

  createSandbox(spec: SandboxSpec, isWanted = () => true): Promise<Sandbox> {
    return this.#sandboxes.create(spec, isWanted);
  }

  async sandbox(id: string): Promise<Sandbox | undefined> {
    return (await this.#sandboxes.find(id))?.sandbox;
  }

  stopSandbox(id: string): Promise<void> {
    return this.#sandboxes.stop(id);
  }

  removeSandbox(id: string): Promise<void> {
    return this.#sandboxes.remove(id);
  }

  async createContainer(
    sandboxId: string,
    spec: ContainerSpec,
    onWarning?: (message: string) => void,
  ): Promise<string> {
    const sandbox = await this.#sandboxes.get(sandboxId);
    await this.#network.activate(sandbox); // An adopted sandbox did not wait for its policies in `createSandbox`.
    if (spec.loopbackDnsServer) await this.#network.redirectDns(sandbox, spec.loopbackDnsServer);
    const id = await this.#containers.create(sandbox, spec);
    const hasStopSignal = spec.stopSignal !== undefined && (await this.#containers.hasStopSignal(id, spec.stopSignal));
    for (const warning of findIgnoredOptions(spec, hasStopSignal)) onWarning?.(warning);
    return id;
  }

  startContainer(id: string): Promise<void> {
    return this.#containers.start(id);
  }

  container(id: string): Promise<ContainerState | undefined> {
    return this.#containers.find(id);
  }

  updateResources(id: string, resources: ContainerResources): Promise<void> {
    return this.#containers.updateResources(id, resources);
  }

  applyPodCgroups(pods: readonly PodCgroup[]): Promise<void> {
    return applyPodCgroups(pods);
  }

  async written(id: string): Promise<{ layerBytes: number; logBytes: number } | undefined> {
    const container = this.#containers.known.get(id);
    return (
      container && { layerBytes: await layerBytesOf(this.#client, id), logBytes: this.#logFiles.bytesOf(container) }
    );
  }

  stats(id: string): Promise<ContainerUsage | undefined> {
    return usageOf(this.#client, id);
  }

  stopContainer(id: string, graceSeconds: number): Promise<void> {
    return this.#containers.stop(id, graceSeconds);
  }

  async removeContainer(id: string): Promise<void> {
    await this.#removalHooks?.before(id);
    await this.#containers.remove(id);
    this.#removalHooks?.after(id);
  }

  onRemoval(hooks: RemovalHooks): void {
    this.#removalHooks = hooks;
  }

  image(reference: string) {
    return this.#images.find(reference);
  }

  async logins(reference: string) {
    return this.options.logins?.(reference);
  }

  async pullImage(
    reference: string,
    auth: RegistryAuth | undefined,
    _onProgress?: unknown,
    silenceMs = PULL_SILENCE_MS,
  ) {
    const { name, version } = (await this.#setUp.facts()).info;
    return this.#images.pull(
      reference,
      auth,
      name === 'containerd' && version.startsWith('1.6.') ? silenceMs : undefined,
    );
  }

  unpackImage(id: string, into: Into): Promise<void> {
    return this.readImageDirectory(id, '/', id.replace(/^.*:/, ''), into);
  }

  async readImageDirectory(id: string, directory: string, reader: string, into: Into): Promise<void> {
    const { name } = (await this.#setUp.facts()).info;
    if (name !== 'containerd')
      throw new RuntimeError(
        'invalid',
        `cannot read the files of an image in ${name}: use --runtime containerd or docker`,
      );
    const { archiveDirectory } = await import('../containers/image-directory.js');
    const root = join(this.options.directory, 'images', reader);
    await this.#ctr.withImage(id, root, () => archiveDirectory(root, directory, into));
  }

  listImages() {
    return this.#images.list();
  }

  removeImage(name: string): Promise<void> {
    return this.#images.remove(name);
  }

  execSync(id: string, command: readonly string[], timeoutMs: number) {
    return execSync(this.#client, id, command, timeoutMs);
  }

  async exec(id: string, options: Parameters<ContainerRuntime['exec']>[1], stream: BusStream): Promise<number> {
    if (options.settings)
      throw new RuntimeError(
        'invalid',
        'a CRI runtime cannot exec with a user, variables or a directory: use `troupe stack run`',
      );
    return (await import('./streams.js')).exec(this.#client, id, options, stream);
  }

  async attach(id: string, options: Parameters<ContainerRuntime['attach']>[1], stream: BusStream): Promise<void> {
    return (await import('./streams.js')).attach(this.#client, await this.#get(id), options, stream);
  }

  async networkNamespace(sandboxId: string): Promise<number | string | undefined> {
    return (await this.#sandboxes.get(sandboxId)).namespace;
  }

  /** Tries the pod's addresses first, which is cheap, and then its `localhost`, which is what the kubelet uses. */
  async portForward(sandboxId: string, port: number, stream: BusStream): Promise<void> {
    const { sandbox, config } = await this.#sandboxes.get(sandboxId);
    if (!sandbox.running) throw new RuntimeError('not-found', `sandbox ${sandboxId} is not running`);
    const hosts = isOnHostNetwork(config) ? ['127.0.0.1', '::1'] : sandbox.ips;
    const connection = await dialFirst(hosts, port, this.options.clock).catch(() => undefined);
    if (connection) return forward(connection, stream);
    return (await import('./streams.js')).forwardInside(this.#client, sandboxId, port, stream);
  }

  logFile(id: string): LogFile | undefined {
    const container = this.#containers.known.get(id);
    return container && this.#logFiles.fileOf(container);
  }

  async *readLog(id: string, range: LogRange, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const container = await this.#containers.find(id);
    if (container) yield* (await import('./logs.js')).readLog(this.#logSource(container), range, signal);
  }

  async logs(id: string, options: LogOptions, stream: BusStream): Promise<void> {
    return (await import('./logs.js')).writeLog(this.#logSource(await this.#get(id)), options, stream);
  }

  #logSource(container: ContainerState): LogSource {
    const isLive = () => (this.#containers.known.get(container.id)?.state ?? 'exited') !== 'exited';
    return { file: this.#logFiles.fileOf(container), clock: this.options.clock, isLive };
  }

  async #get(id: string): Promise<ContainerState> {
    const container = await this.#containers.find(id);
    if (!container) throw new RuntimeError('not-found', `container ${id} no longer exists`);
    return container;
  }

  watch(onEvent: (event: RuntimeEvent) => void, resync: () => void): { close(): void } {
    const onOutage = async () => {
      this.#setUp.forget(); // It may come back as another version.
      await this.options.revive?.();
    };
    const known = { containers: this.#containers, sandboxes: this.#sandboxes };
    const events = new CriEvents({ ...this.options, ...known, owner: this.options, onOutage }, onEvent, resync);
    this.#watches.add(events);
    return {
      close: () => {
        events.close();
        this.#watches.delete(events);
      },
    };
  }

  /** Containers keep running. */
  async close(): Promise<void> {
    for (const events of this.#watches) events.close();
    this.#watches.clear();
    this.#logFiles.close();
    await this.#client.drain();
    this.#client.close();
  }
}
