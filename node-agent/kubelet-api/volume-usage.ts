/** Measures the disk usage of the pods' persistent volumes. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { DiskAmount } from '../../schemas/messages/volume-usage.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { KnownPod } from './node-sample.js';
import type { DiskUsage, UsageReader } from '../cgroups/usage.js';
import type { VolumeSizes } from '../volumes/volume-sizes.js';

interface VolumeLocation {
  readonly pod: Pod;
  readonly name: string;
  readonly claim: string;
  readonly directory: string;
}

export interface ClaimedVolume extends VolumeLocation {
  readonly disk: DiskUsage;
  /** A built-in volume's own files, or undefined while those are unknown. For others, the whole file system. */
  readonly used: DiskAmount | undefined;
}

/** A network file system may hang forever if its server is unavailable. */
const QUERY_TIMEOUT_MS = 1_000;

export class VolumeUsage {
  /** Pending queries by directory, so that a hung file system is queried only once. */
  readonly #pendingQueries = new Map<string, Promise<DiskUsage | undefined>>();

  constructor(
    private readonly reader: Pick<UsageReader, 'disk'>,
    private readonly clock: Clock,
    private readonly sizes?: Pick<VolumeSizes, 'list'>,
  ) {}

  /** Omits volumes that fail or do not respond in time. */
  async of(pods: Iterable<KnownPod>): Promise<Omit<ClaimedVolume, 'used'>[]> {
    const all = await Promise.all(
      Array.from(pods, claimedBy)
        .flat()
        .map((volume) => this.#measure(volume)),
    );
    return all.filter((volume) => volume !== undefined);
  }

  async withSizes(pods: Iterable<KnownPod>): Promise<ClaimedVolume[]> {
    const [volumes, builtIn = []] = await Promise.all([this.of(pods), this.sizes?.list()]);
    const sizes = new Map(builtIn.map(({ path, size }) => [path, size]));
    return volumes.map((volume) => {
      const { capacityBytes, availableBytes, inodes, inodesFree } = volume.disk;
      const whole = { used: { bytes: capacityBytes - availableBytes, files: inodes - inodesFree } };
      return { ...volume, used: (sizes.get(volume.directory) ?? whole).used };
    });
  }

  async #measure(volume: VolumeLocation): Promise<Omit<ClaimedVolume, 'used'> | undefined> {
    const disk = await Promise.race([this.#query(volume.directory), sleep(this.clock, QUERY_TIMEOUT_MS)]);
    return disk ? { ...volume, disk } : undefined;
  }

  #query(directory: string): Promise<DiskUsage | undefined> {
    const pending = this.#pendingQueries.get(directory);
    if (pending) return pending;
    const query = this.reader
      .disk(directory)
      .catch(() => undefined)
      .finally(() => this.#pendingQueries.delete(directory));
    this.#pendingQueries.set(directory, query);
    return query;
  }
}

/** Lists a pod's claimed volumes, except raw block devices: only the pod knows how full those are. */
function claimedBy({ pod, volumePaths }: KnownPod): VolumeLocation[] {
  const devices = new Set(
    pod.spec.containers.flatMap(({ volumeDevices = [] }) => volumeDevices.map(({ name }) => name)),
  );
  return (pod.spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim, ephemeral }) => {
    const claim = persistentVolumeClaim?.claimName ?? (ephemeral && `${pod.metadata.name}-${name}`);
    const directory = volumePaths?.get(name);
    return claim && directory && !devices.has(name) ? [{ pod, name, claim, directory }] : [];
  });
}
