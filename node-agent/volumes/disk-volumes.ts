/** Manages pods' volumes and files in directories on this machine. Privileged operations go through `asRoot`. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readlink } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { localProjectOf } from '../../schemas/stacks/pod-settings.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { StartAsRoot } from '../../runtime/process/root-process.js';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { Pod, Volume } from '../../schemas/meta/object.js';
import type { SecretsOnDisk } from '../../schemas/problems/secrets-condition.js';
import { agentLimits } from '../agent-limits.js';
import type { NodePlugins } from './csi/node-plugins.js';
import type { NodeKey } from '../offline/node-key.js';
import type { RootWork } from '../root-work/root-tasks.js';
import type { NodeAllocatable } from './downward-api.js';
import { DriverVolumes, isOfDriver } from './driver-volumes.js';
import { ImageDirectories } from './image-directories.js';
import { machineDns, machineHosts } from './machine-names.js';
import { type MemoryOptions, MemoryVolumes } from './memory-volumes.js';
import { nfsTask } from './nfs.js';
import { PodDirectories } from './pod-directories.js';
import {
  type FilledPod,
  type PodVolumes,
  type ReadArchive,
  type VolumeDisk,
  VolumeError,
  type VolumeImage,
  type VolumeSources,
} from './pod-volumes.js';
import type { PublishedVolumes } from './published-volumes.js';
import { ScratchVolumes } from './scratch-volumes.js';
import { StoredVolumes } from './stored-volumes.js';
import { unclaimedVolumes } from './unclaimed-names.js';
import { UnclaimedVolumes } from './unclaimed-volumes.js';
import { mayHaveDriver, usedVolumes } from './used-volumes.js';
import { hasContent, hasCredentials } from './volume-content.js';
import { readVolumeFile } from './volume-file.js';
import type { VolumeFiller } from './volume-filler.js';
import type { HostMount } from './held-host-paths.js';
import { LazyTrash } from './lazy-trash.js';
import { claimedVolumes, imageVolumes, VolumeDirectories } from './volume-directories.js';
import { VolumeSizes } from './volume-sizes.js';
import { ContentTooLargeError, startWritePass, type WritePass, WrittenVolumes } from './written-volumes.js';

export interface DiskVolumesOptions {
  /**
   * The parent of all pod directories, created if missing. Directory-backed persistent volumes are stored next to it.
   */
  readonly root: string;
  readonly clock: Clock;
  /** Supplies the value of a resourceFieldRef to an unset limit. */
  readonly allocatable: () => NodeAllocatable;
  /** Runs the tasks that require root. */
  readonly asRoot: RootWork;
  /** The agent is not root, so `asRoot` sends its tasks to a helper process. */
  readonly isRootless?: boolean;
  /** Keeps the volumes of Secrets and tokens in memory. Absent only in tests, which then need no mounts. */
  readonly memory?: MemoryOptions;
  /** Encrypts the keys of pod certificates. Absent only in tests. */
  readonly nodeKey?: NodeKey;
  /** Says why a restore, or a move of the cluster's project, keeps the pods of a host path down, if it does. */
  readonly findHold?: (mount: HostMount) => Promise<string | null>;
  /** Absent if the agent is root. */
  readonly startAsRoot?: StartAsRoot | undefined;
  /** The CSI drivers, if any. */
  readonly plugins?: Pick<NodePlugins, 'volumes' | 'onHostPathMount' | 'releasePod'> | undefined;
  /** Absent if the agent is not root. */
  readonly published?: Pick<PublishedVolumes, 'add' | 'publish' | 'remove'> | undefined;
}

const messageOf = (error: unknown) => (error as Error).message;

export class DiskVolumes implements PodVolumes {
  readonly unclaimed: UnclaimedVolumes;
  readonly trash: LazyTrash;
  readonly sizes: VolumeSizes;
  readonly builtIn: VolumeDisk;
  private readonly root: string;
  private readonly asRoot: RootWork;
  private readonly pods: PodDirectories;
  private readonly scratch: ScratchVolumes;
  private readonly memory: MemoryVolumes | undefined;
  private readonly written: WrittenVolumes;
  private readonly directories: VolumeDirectories;
  private readonly drivers: DriverVolumes;
  private readonly stored: StoredVolumes;
  private readonly images: ImageDirectories;
  private filler: Promise<VolumeFiller> | undefined;

  constructor(private readonly options: DiskVolumesOptions) {
    this.root = resolve(options.root);
    this.asRoot = options.asRoot;
    const { asRoot, root } = this;
    const { allocatable, clock } = options;
    this.pods = new PodDirectories(root);
    this.scratch = new ScratchVolumes(this.pods, allocatable, asRoot);
    this.memory = options.memory && new MemoryVolumes(this.pods, asRoot, options.memory);
    this.written = new WrittenVolumes({
      directories: this.pods,
      clock,
      allocatable,
      asRoot,
      isRoot: !options.isRootless,
      memory: this.memory,
      nodeKey: options.nodeKey,
    });
    this.directories = new VolumeDirectories(join(dirname(this.root), claimedVolumes), this.asRoot);
    this.trash = new LazyTrash(join(dirname(this.root), claimedVolumes), this.asRoot, clock);
    this.builtIn = { directories: this.directories, trash: this.trash, podsRoot: root, asRoot };
    const unclaimedRoot = join(dirname(root), unclaimedVolumes);
    this.unclaimed = new UnclaimedVolumes(unclaimedRoot, this.pods, asRoot, this.trash);
    const { startAsRoot } = options;
    this.sizes = new VolumeSizes({ claimedRoot: this.directories.root, unclaimedRoot, clock, startAsRoot });
    this.drivers = new DriverVolumes(options.plugins);
    this.stored = new StoredVolumes(this.directories, this.drivers, this.asRoot, clock, (pod, path) =>
      this.#assertNotHeld(pod, path),
    );
    this.images = new ImageDirectories(join(dirname(this.root), imageVolumes), this.root, this.asRoot);
  }

  async prepare(pod: Pod, sources: VolumeSources, isStarting = false): Promise<ReadonlyMap<string, string>> {
    await mkdir(this.root, { recursive: true, mode: 0o700 });
    const paths = new Map<string, string>();
    const pass = startWritePass(pod, isStarting);
    for (const volume of usedVolumes(pod)) {
      try {
        paths.set(volume.name, await this.prepareOne(pod, volume, sources, pass));
      } catch (error) {
        throw new VolumeError(`MountVolume.SetUp failed for volume "${volume.name}" : ${messageOf(error)}`);
      }
    }
    this.written.recordSecretsOnDisk(pod);
    await this.options.published?.add(pod, paths, sources);
    return paths;
  }

  get secretsOnDisk(): SecretsOnDisk | undefined {
    return this.written.secretsOnDisk;
  }

  /** Refreshes each volume independently, so that a missing ConfigMap cannot let the pod's token expire. */
  async refresh(pod: Pod, sources: VolumeSources): Promise<number | undefined> {
    const volumes = await this.volumesToRefresh(pod);
    const failures: string[] = [];
    const pass = startWritePass(pod);
    let tooLarge: string | undefined;
    // Credentials come first, because the other volumes may exhaust the budget.
    for (const volume of volumes.toSorted((a, b) => Number(hasCredentials(b)) - Number(hasCredentials(a)))) {
      const work = hasContent(volume)
        ? this.written.write(pod, volume, sources, pass)
        : this.drivers.refresh(pod, volume, sources);
      await work.catch((error: unknown) => {
        failures.push(`MountVolume.SetUp failed for volume "${volume.name}" : ${messageOf(error)}`);
        if (error instanceof ContentTooLargeError) tooLarge ??= failures.at(-1);
      });
    }
    if (tooLarge) sources.warn('FailedMount', tooLarge);
    const isPublished = (await this.options.published?.publish(pod.metadata.uid)) ?? true;
    if (failures.length > 0) throw new VolumeError(failures.join('; '));
    return volumes.length > 0 || !isPublished ? agentLimits.configRefreshMs : undefined;
  }

  /** Returns the volumes that need refreshing: those whose content the agent writes, and CSI volumes. */
  private async volumesToRefresh(pod: Pod): Promise<readonly Volume[]> {
    const volumes: Volume[] = [];
    for (const volume of usedVolumes(pod)) {
      if (hasContent(volume)) volumes.push(volume);
      else if (mayHaveDriver(volume)) {
        const path = await readlink(this.pods.volume(pod.metadata.uid, volume.name)).catch(() => '');
        if (isOfDriver(path)) volumes.push(volume);
      }
    }
    return volumes;
  }

  async subPath(pod: Pod, volumeName: string, subPath: string): Promise<string> {
    const volume = pod.spec.volumes?.find(({ name }) => name === volumeName);
    if (!volume) throw new VolumeError(`pod has no volume "${volumeName}"`);
    const digest = createHash('sha256').update(subPath).digest('hex').slice(0, 16);
    const target = join(this.pods.of(pod.metadata.uid), 'subpaths', volumeName, digest);
    const directory = volume.hostPath?.path ?? this.written.pathOf(pod.metadata.uid, volume);
    // Image directories are shared between pods, so nothing may be created in them.
    if (volume.image && !existsSync(join(directory, subPath)))
      throw new VolumeError(`subPath "${subPath}" is not in the image`);
    await this.asRoot({ kind: 'sub-path', volume: directory, subPath, target });
    return target;
  }

  readVolume({ metadata: { uid } }: Pod, volumeName: string, path: string, bytesMax: number): Promise<string> {
    return readVolumeFile(this.pods.volume(uid, volumeName), path, bytesMax);
  }

  writeFile(podUid: string, name: string, content: string, mode: number): Promise<string> {
    return this.pods.writeFile(podUid, name, content, mode);
  }

  readFile(podUid: string, name: string, bytesMax: number): Promise<string> {
    return this.pods.readFile(podUid, name, bytesMax);
  }

  createPodDirectory(podUid: string, name: string): Promise<string> {
    return this.pods.createDirectory(podUid, name);
  }

  async removeScratch(pod: Pod): Promise<void> {
    await this.scratch.remove(pod);
    await this.written.removeSecrets(pod);
  }

  populateImageVolume({ metadata: { uid } }: Pod, volume: string, image: () => Promise<VolumeImage>): Promise<void> {
    return this.images.linkVolume(this.pods.volume(uid, volume), image);
  }

  async fill(pod: FilledPod, volume: string, path: string, read: ReadArchive): Promise<void> {
    this.filler ??= import('./volume-filler.js').then(({ VolumeFiller }) => new VolumeFiller(this.pods, this.asRoot));
    return (await this.filler).fill(pod, volume, path, read);
  }

  async release(podUid: string): Promise<void> {
    const subPathsDirectory = join(this.pods.of(podUid), 'subpaths');
    // subPath bind mounts would keep the volumes' file systems busy.
    if (existsSync(subPathsDirectory)) await this.asRoot({ kind: 'unmount', path: subPathsDirectory });
    await this.options.published?.remove(podUid);
    await this.drivers.releasePod(podUid);
  }

  async remove(podUid: string): Promise<void> {
    const path = this.pods.of(podUid);
    this.written.forget(podUid);
    await this.release(podUid);
    await this.memory?.removeShared(podUid);
    await this.unclaimed.retain(podUid);
    await this.images
      .releasePod(join(path, 'volumes'), () => this.asRoot({ kind: 'remove', path }))
      .catch((error: unknown) => {
        throw new VolumeError(messageOf(error));
      });
  }

  createDirectory(directory: VolumeDirectory): Promise<string> {
    return this.directories.create(directory);
  }

  removeDirectory(directory: VolumeDirectory): Promise<void> {
    return this.directories.remove(directory);
  }

  async list(): Promise<readonly string[]> {
    return readdir(this.root).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return [];
      throw error;
    });
  }

  hostDns() {
    return machineDns();
  }

  hostNames(): Promise<string> {
    return machineHosts();
  }

  async #assertNotHeld({ metadata }: Pod, path: string): Promise<void> {
    const hold = await this.options.findHold?.([metadata.namespace ?? '', path]);
    if (hold) throw new VolumeError(hold);
  }

  private async prepareOne(pod: Pod, volume: Volume, sources: VolumeSources, pass: WritePass): Promise<string> {
    const { hostPath } = volume;
    if (hostPath) {
      await this.#assertNotHeld(pod, hostPath.path);
      await this.options.plugins?.onHostPathMount(hostPath.path);
      await this.asRoot({ kind: 'host-path', hostPath, project: localProjectOf(pod, hostPath.path) });
      return hostPath.path;
    }
    const path = this.pods.volume(pod.metadata.uid, volume.name);
    if (volume.emptyDir) await this.scratch.create(pod, volume.emptyDir, path);
    else if (hasContent(volume)) return this.written.create(pod, volume, sources, pass);
    else if (claimNameOf(pod, volume)) return this.stored.setUpClaim(pod, volume, sources, path);
    else if (volume.csi) return (await this.drivers.present(path)) ?? this.drivers.mount(pod, volume, sources, path);
    else if (volume.nfs) await this.asRoot(nfsTask(volume.nfs, path));
    else if (volume.image)
      return path; // Populated before the first container that mounts it starts.
    else throw new VolumeError(`volumes of type ${typeOf(volume)} are not supported by this node`);
    return path;
  }
}

function typeOf(volume: Volume): string {
  return Object.keys(volume).find((key) => key !== 'name') ?? 'none';
}
