/** A pod's `emptyDir` volumes, on disk, in memory and in huge pages. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { podCgroupResourcesOf } from '../../schemas/kinds/pod/pod-cgroup-resources.js';
import { podRequests } from '../../schemas/kinds/pod/pod-requests.js';
import { isHugePages } from '../../schemas/kinds/pod/pod-resource-defaults.js';
import type { Pod, Volume } from '../../schemas/meta/object.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import type { RootWork } from '../root-work/root-tasks.js';
import type { NodeAllocatable } from './downward-api.js';
import { writersOf } from './fs-group.js';
import { type PodDirectories, VOLUME_MODE } from './pod-directories.js';
import { VolumeError } from './pod-volumes.js';
import { tmpfsFlagsOf } from '../../schemas/stacks/pod-settings.js';

/** Returns the page size of the medium `HugePages` or `HugePages-2Mi`. Throws VolumeError with the kubelet's messages. */
function pageBytesOf({ spec }: Pod, medium: string): number {
  const requested = Object.keys(podRequests(spec)).filter(isHugePages);
  const sizes = new Set(requested.map((name) => valueOf(name.slice('hugepages-'.length))));
  if (medium === 'HugePages' && sizes.size > 1)
    throw new VolumeError(`medium: ${medium} can't be used if container requests multiple huge page sizes`);
  const wanted = medium.replace('HugePages', 'hugepages');
  const name = requested.find((candidate) => medium === 'HugePages' || candidate === wanted);
  if (name === undefined)
    throw new VolumeError(
      `medium ${medium}: hugePages storage requested, but there is no resource request for huge pages`,
    );
  return valueOf(name.slice('hugepages-'.length));
}

export class ScratchVolumes {
  constructor(
    private readonly directories: PodDirectories,
    private readonly allocatable: () => NodeAllocatable,
    private readonly asRoot: RootWork,
  ) {}

  /** Creates the volume only once, so that its contents survive container restarts. */
  async create(pod: Pod, { medium, sizeLimit }: NonNullable<Volume['emptyDir']>, path: string): Promise<void> {
    if (medium?.startsWith('HugePages')) {
      const pageBytes = pageBytesOf(pod, medium);
      await mkdir(path, { recursive: true, mode: 0o755 });
      return this.asRoot({ kind: 'memory', path, pageBytes, group: writersOf(pod) });
    }
    if (medium && medium !== 'Memory') throw new VolumeError(`unknown storage medium "${medium}"`);
    const group = writersOf(pod);
    if (medium === 'Memory') {
      await mkdir(path, { recursive: true, mode: 0o755 });
      const flags = tmpfsFlagsOf(pod, basename(path));
      return this.asRoot({
        kind: 'memory',
        path,
        sizeBytes: this.#sizeInMemory(pod, sizeLimit),
        group,
        ...(flags.length > 0 && { flags }),
      });
    }
    if (existsSync(path)) return; // Already in use: keep the file modes that the pod has set.
    const fresh = join(dirname(path), `.${basename(path)}`);
    await mkdir(fresh, { recursive: true, mode: 0o755 });
    await chmod(fresh, VOLUME_MODE); // mkdir's mode is masked by the umask.
    if (group) await this.asRoot({ kind: 'group', path: fresh, group });
    await rename(fresh, path); // The rename marks the volume as complete.
  }

  /** Caps the size at the pod's memory limit, or else at the node's allocatable memory. */
  #sizeInMemory(pod: Pod, sizeLimit: string | number | undefined): number | undefined {
    const max = podCgroupResourcesOf(pod).memoryBytesMax || this.allocatable().memoryBytes;
    const wanted = sizeLimit === undefined ? 0 : valueOf(sizeLimit);
    const size = wanted > 0 && (max === 0 || wanted < max) ? wanted : max;
    return size > 0 ? size : undefined;
  }

  /** Removes all emptyDir volumes of a terminated pod. */
  async remove({ metadata: { uid }, spec }: Pod): Promise<void> {
    for (const { name, emptyDir } of spec.volumes ?? []) {
      if (!emptyDir) continue;
      // Remove subPath mounts first, since they would keep the volume alive.
      const paths = [join(this.directories.of(uid), 'subpaths', name), this.directories.volume(uid, name)];
      for (const path of paths) if (existsSync(path)) await this.asRoot({ kind: 'remove', path });
    }
  }
}
