/**
 * Simulated containers and volumes that use disk space. Images must be pulled, and deleting an image that is in use is
 * detected.
 */
import { type ContainerSpec, type ImageInfo, RuntimeError } from '../../node-agent/containers/container-runtime.js';
import { SimulatedRuntime, type SimulatedRuntimeOptions } from '../../node-agent/containers/simulated-runtime.js';
import { fullName } from '../../node-agent/housekeeping/pulled-images.js';
import { SimulatedVolumes } from '../../node-agent/volumes/simulated-volumes.js';
import type { VolumeSources } from '../../node-agent/volumes/pod-volumes.js';
import { sleep } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { GIB, type SimDisk } from './sim-disk.js';
import type { World } from '../../simulator/world/world.js';

const PULL_MS_MAX = 300;
/** A container may be created between the check for unused images and the deletion. */
const JUST_MADE_MS = 1_000;

export class DiskRuntime extends SimulatedRuntime {
  constructor(
    private readonly of: SimulatedRuntimeOptions,
    private readonly disk: SimDisk,
    private readonly world: World,
  ) {
    super(of);
    this.watch((event) => disk.seen(event));
  }

  override async image(reference: string): Promise<ImageInfo | undefined> {
    const image = await super.image(reference);
    return image && this.disk.images.has(fullName(reference)) ? image : undefined;
  }

  override async pullImage(reference: string): Promise<ImageInfo> {
    const image = await super.image(reference);
    if (!image) return super.pullImage(reference);
    await sleep(this.of.clock, this.of.random.next() * PULL_MS_MAX);
    this.disk.images.set(fullName(reference), reference);
    return image;
  }

  override async createContainer(sandboxId: string, spec: ContainerSpec): Promise<string> {
    if (!this.disk.images.has(fullName(spec.image)))
      this.world.broken('images in use are never removed', `${spec.image} was removed, but ${spec.pod.name} needs it`);
    return super.createContainer(sandboxId, spec);
  }

  override async listImages(): Promise<readonly { id: string; names: readonly string[]; sizeBytes: number }[]> {
    return [...this.disk.images].map(([name, id]) => ({ id, names: [name], sizeBytes: GIB }));
  }

  override async removeImage(name: string): Promise<void> {
    const { containers } = await this.list();
    const user = containers.find(({ imageId }) => fullName(imageId) === fullName(name));
    if (!user) return void this.disk.images.delete(fullName(name));
    if (this.of.clock.now() - user.createdAtMs > JUST_MADE_MS)
      this.world.broken('images in use are never removed', `${name} is being removed, but ${user.pod.name} uses it`);
    throw new RuntimeError('invalid', `conflict: ${name} is used by container ${user.id}`);
  }

  async written(id: string): Promise<{ layerBytes: number; logBytes: number }> {
    return { layerBytes: this.disk.layerBytes(id), logBytes: 0 };
  }
}

export class DiskVolumes extends SimulatedVolumes {
  constructor(private readonly disk: SimDisk) {
    super();
  }

  override async prepare(pod: Pod, sources: VolumeSources): Promise<ReadonlyMap<string, string>> {
    const paths = await super.prepare(pod, sources);
    for (const { name, emptyDir } of pod.spec.volumes ?? []) {
      const path = emptyDir && paths.get(name);
      if (path) this.disk.makeFolder(pod.metadata.uid, path);
    }
    return paths;
  }

  override async removeScratch({ metadata }: Pod): Promise<void> {
    this.disk.removeFolders(metadata.uid);
  }

  override async remove(podUid: string): Promise<void> {
    this.disk.removeFolders(podUid);
    await super.remove(podUid);
  }
}
