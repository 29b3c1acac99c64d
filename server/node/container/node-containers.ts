/**
 * The node's objects in the engine: a volume with its data, a container that only holds its network namespace, and the
 * container in which its processes run. The last one can thus be replaced while pods keep their network.
 */
import { hostname } from 'node:os';
import { Readable } from 'node:stream';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import type { DockerInfo } from '../../../node-agent/containers/docker/host-info.js';
import { labels } from '../../../node-agent/containers/identity.js';
import { ensurePauseImage, PAUSE_IMAGE } from '../../../node-agent/containers/docker/pause-image.js';
import { removeForcibly } from '../../../node-agent/containers/docker/remove.js';
import { type Clock, pollUntil } from '../../../runtime/process/clock.js';
import type { Progress } from '../../process/progress.js';
import { nodeContainerName } from './container-record.js';
import { type BridgeAddress, ENGINE_SOCKET, VOLUME_MOUNT } from './messages.js';
import { packNodeFiles } from './node-files.js';
import { ensureNodeImage, NODE_IMAGE, removeOtherNodeImages } from './node-image.js';

/** Not the label of the cluster's pods, which the agent removes from inside the container. */
const LABEL = 'io.troupe.node-of';
/** In addition to Docker's defaults. `Privileged` requests every capability, and fails where the engine lacks one. */
const CAPABILITIES = ['DAC_READ_SEARCH', 'NET_ADMIN', 'NET_RAW', 'SYS_ADMIN', 'SYS_CHROOT', 'SYS_NICE', 'SYS_PTRACE'];
/** As for the kubelet. */
const OOM_SCORE_ADJ = -999;
const POWER_OFF_POLL = { deadlineMs: 15_000, intervalMs: 100 };
const NO_LOG = { Type: 'none', Config: {} };

type ContainerCreateOptions = Parameters<Engine['docker']['createContainer']>[0];

export class NodeContainers {
  readonly engine: Engine;
  /** The name of both the container and the volume. */
  readonly name: string;
  readonly #networkName: string;
  readonly #holderName: string;
  /** Read once, because a checkout may be rebuilt while this process runs. */
  #files: Buffer | undefined;

  constructor(
    private readonly docker: DockerAddress,
    readonly clusterId: string,
    private readonly clock: Clock,
    files?: Buffer,
  ) {
    this.#files = files;
    this.engine = new Engine(docker, clock);
    this.name = nodeContainerName(clusterId);
    this.#networkName = `${this.name}-network`;
    this.#holderName = `${this.name}-volume`;
  }

  /** Starts what is not running, and copies this build of Troupe in. Idempotent. */
  async ensure(progress: Pick<Progress, 'print'>): Promise<void> {
    const { engine, name } = this;
    await ensureNodeImage(engine, progress);
    const [network, node] = await Promise.all([this.#inspect(this.#networkName), this.#inspect(name)]);
    if (!network?.State.Running || !node?.State.Running || !node.Config.Image.endsWith(NODE_IMAGE)) {
      await removeForcibly(engine, name);
      if (!network?.State.Running) await this.#startNetwork();
      await engine.call((docker) => docker.createVolume({ Name: name, Labels: { [LABEL]: this.clusterId } }));
      await this.#startNode();
      await removeForcibly(engine, this.#holderName);
      await removeOtherNodeImages(engine);
    }
    const files = (this.#files ??= packNodeFiles());
    await engine.call((docker) => docker.getContainer(name).putArchive(Readable.from([files]), { path: '/' }));
  }

  async exist(): Promise<boolean> {
    return (await this.#inspect(this.#networkName)) !== undefined;
  }

  /** Where other containers on the engine's bridge reach the node. Undefined while it is off. */
  async findAddress(): Promise<BridgeAddress | undefined> {
    const bridge = (await this.#inspect(this.#networkName))?.NetworkSettings.Networks['bridge'];
    return bridge?.IPAddress ? { ip: bridge.IPAddress, mac: bridge.MacAddress } : undefined;
  }

  /** Kills the node's processes and pods, and discards its network namespace. Idempotent. */
  async powerOff(): Promise<void> {
    const { engine } = this;
    await this.#holdVolume();
    await removeForcibly(engine, this.name);
    // The stopped container tells `troupe down` that the node has a mount on the engine's machine.
    if (await this.findAddress()) await engine.call((docker) => docker.getContainer(this.#networkName).kill());
    const filters = { label: [`${labels.cluster}=${this.clusterId}`] };
    // The engine lists a killed container for a moment, and a start that was under way may add one.
    const isOff = await pollUntil(this.clock, POWER_OFF_POLL, async () => {
      const running = await engine.call((docker) => docker.listContainers({ filters }));
      await Promise.allSettled(running.map(({ Id }) => engine.call((docker) => docker.getContainer(Id).kill())));
      return running.length === 0;
    });
    if (!isOff) throw new Error("the engine does not kill the node's containers");
  }

  /** Sends SIGKILL to a process that runs in the node's container. */
  async killProcess(pid: number): Promise<void> {
    const Cmd = ['sh', '-c', `kill -s KILL ${pid}`];
    const exec = await this.engine.call((docker) => docker.getContainer(this.name).exec({ Cmd }));
    await this.engine.call(() => exec.start({ Detach: true }));
  }

  /** Removes what is left of a node that is off, so that it starts afresh. Idempotent. */
  async discard(): Promise<void> {
    for (const name of [this.name, this.#networkName]) await removeForcibly(this.engine, name);
  }

  /** Idempotent. */
  async remove(withVolume: boolean): Promise<void> {
    await this.discard();
    await removeForcibly(this.engine, this.#holderName);
    if (withVolume) await this.engine.find((docker) => docker.getVolume(this.name).remove());
  }

  #inspect(name: string) {
    return this.engine.find((docker) => docker.getContainer(name).inspect());
  }

  /** `docker system prune --volumes` deletes a volume that no running container mounts. */
  async #holdVolume(): Promise<void> {
    if ((await this.#inspect(this.#holderName))?.State.Running) return;
    await ensurePauseImage(this.engine);
    const Mounts = [{ Type: 'volume' as const, Source: this.name, Target: VOLUME_MOUNT, ReadOnly: true }];
    await this.#replace({
      name: this.#holderName,
      Image: PAUSE_IMAGE,
      HostConfig: { NetworkMode: 'none', CapDrop: ['ALL'], LogConfig: NO_LOG, Mounts },
    });
  }

  async #startNetwork(): Promise<void> {
    const filters = { label: [`${labels.cluster}=${this.clusterId}`, `${labels.type}=sandbox`] };
    // hostNetwork pods would stay in the previous namespace. The agent recreates a pod whose sandbox is gone.
    for (const { Id, HostConfig } of await this.engine.call((docker) => docker.listContainers({ filters })))
      if (HostConfig.NetworkMode.startsWith('container:')) await removeForcibly(this.engine, Id);
    await ensurePauseImage(this.engine);
    await this.#replace({
      name: this.#networkName,
      Image: PAUSE_IMAGE,
      HostConfig: { NetworkMode: 'bridge', CapDrop: ['ALL'], ReadonlyRootfs: true, LogConfig: NO_LOG },
    });
  }

  /** An engine does not report where its socket is on its own machine, or which capabilities it can grant. */
  async #startNode(): Promise<void> {
    const errors: Error[] = [];
    for (const socket of socketCandidates(this.docker, await this.engine.call((docker) => docker.info())))
      for (const mayAdjustOomScore of [true, false]) {
        try {
          return await this.#replace(this.#nodeOptions(socket, mayAdjustOomScore));
        } catch (error) {
          errors.push(error as Error);
        }
      }
    await removeForcibly(this.engine, this.name);
    throw new Error(`failed to start the node's container: ${errors[1]!.message}`);
  }

  async #replace(options: ContainerCreateOptions & { readonly name: string }): Promise<void> {
    await removeForcibly(this.engine, options.name);
    const Labels = { [LABEL]: this.clusterId };
    const container = await this.engine.call((docker) => docker.createContainer({ ...options, Labels }));
    await this.engine.call(() => container.start(), 'start-failed');
  }

  #nodeOptions(socket: string, mayAdjustOomScore: boolean) {
    const hostConfig = {
      NetworkMode: `container:${this.#networkName}`,
      PidMode: 'host',
      UTSMode: 'host',
      UsernsMode: 'host',
      CgroupnsMode: 'host',
      CapAdd: mayAdjustOomScore ? [...CAPABILITIES, 'SYS_RESOURCE'] : CAPABILITIES,
      ...(mayAdjustOomScore && { OomScoreAdj: OOM_SCORE_ADJ }),
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
      MaskedPaths: [],
      ReadonlyPaths: [],
      Tmpfs: { '/run': 'mode=755' },
      LogConfig: NO_LOG,
      // The engine's directories are mounted from inside, because Docker Desktop translates the paths of bind mounts.
      Mounts: [
        { Type: 'bind' as const, Source: socket, Target: ENGINE_SOCKET },
        { Type: 'volume' as const, Source: this.name, Target: VOLUME_MOUNT },
      ],
    };
    const Env = [`DOCKER_HOST=unix://${ENGINE_SOCKET}`, 'MALLOC_ARENA_MAX=2'];
    return { name: this.name, Image: NODE_IMAGE, Entrypoint: ['sleep', 'infinity'], Env, HostConfig: hostConfig };
  }
}

/**
 * The paths at which the engine's machine may have its socket. Docker Desktop's raw socket bypasses the proxy that
 * would look for pods' volumes on the user's machine.
 */
function socketCandidates(docker: DockerAddress, info: DockerInfo): string[] {
  const usual = '/var/run/docker.sock';
  if (info.OperatingSystem.includes('Docker Desktop')) return [`${usual}.raw`, usual];
  // Colima's socket is in the shared home directory: its machine sees the file, but cannot connect to it.
  const own = 'socketPath' in docker ? docker.socketPath : usual;
  return [...new Set(info.Name === hostname() ? [own, usual] : [usual, own])];
}
