/** A PodVolumes without a disk. It only checks that referenced ConfigMaps, Secrets and trust bundles exist. */
import { SIMULATED_VOLUMES_PATH } from '../../schemas/kinds/storage/directory-volumes.js';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { Pod, Volume } from '../../schemas/meta/object.js';
import { ignoresMissingSecrets } from '../containers/simulated-secrets.js';
import { trustAnchorsOf } from './trust-anchors.js';
import { usedVolumes } from './used-volumes.js';
import { type PodVolumes, VolumeError, type VolumeSources } from './pod-volumes.js';

const NO_DNS = { servers: [], searches: [], options: [] } as const;

async function checkBundles({ name: volume, projected }: Volume, sources: VolumeSources): Promise<void> {
  for (const [source, { clusterTrustBundle }] of (projected?.sources ?? []).entries())
    if (clusterTrustBundle)
      await trustAnchorsOf(clusterTrustBundle, { volume, source }, sources).catch((error: Error) => {
        throw new VolumeError(`MountVolume.SetUp failed for volume "${volume}" : ${error.message}`);
      });
}

export class SimulatedVolumes implements PodVolumes {
  readonly #files = new Map<string, Map<string, string>>();

  async prepare(pod: Pod, sources: VolumeSources): Promise<ReadonlyMap<string, string>> {
    const paths = new Map<string, string>();
    for (const volume of usedVolumes(pod)) {
      if (volume.configMap || (volume.secret && !ignoresMissingSecrets(pod))) await this.#check(pod, volume, sources);
      if (volume.projected?.sources?.some((source) => source.clusterTrustBundle)) await checkBundles(volume, sources);
      paths.set(volume.name, `/simulated/${pod.metadata.uid}/${volume.name}`);
    }
    return paths;
  }

  async refresh(): Promise<number | undefined> {
    return undefined;
  }

  async subPath(pod: Pod, volumeName: string, subPath: string): Promise<string> {
    if (subPath.split('/').includes('..')) throw new VolumeError(`subPath "${subPath}" must not contain '..'`);
    return `/simulated/${pod.metadata.uid}/${volumeName}/${subPath}`;
  }

  async readVolume(_pod: Pod, _volume: string, path: string): Promise<string> {
    throw new VolumeError(`cannot read "${path}": simulated containers write nothing`);
  }

  /** Stores only content that tests may read back. Termination messages stay empty. */
  async writeFile(podUid: string, name: string, content: string): Promise<string> {
    if (content !== '' && !name.startsWith('etc-hosts') && !name.startsWith('resolv')) {
      const files = this.#files.get(podUid) ?? new Map<string, string>();
      this.#files.set(podUid, files.set(name, content));
    }
    return `/simulated/${podUid}/${name}`;
  }

  async readFile(podUid: string, name: string, bytesMax: number): Promise<string> {
    return (this.#files.get(podUid)?.get(name) ?? '').slice(0, bytesMax);
  }

  async populateImageVolume(_pod: Pod, _volume: string, image: () => Promise<unknown>): Promise<void> {
    await image();
  }

  async createPodDirectory(podUid: string, name: string): Promise<string> {
    return `/simulated/${podUid}/${name}`;
  }

  async fill(): Promise<void> {}

  async removeScratch(_pod: Pod): Promise<void> {}

  async release(): Promise<void> {}

  async remove(podUid: string): Promise<void> {
    this.#files.delete(podUid);
  }

  async createDirectory({ volume }: VolumeDirectory): Promise<string> {
    return `${SIMULATED_VOLUMES_PATH}/${volume}`;
  }

  async removeDirectory(): Promise<void> {}

  async list(): Promise<readonly string[]> {
    return [...this.#files.keys()];
  }

  async hostDns(): Promise<typeof NO_DNS> {
    return NO_DNS;
  }

  async hostNames(): Promise<string> {
    return '';
  }

  async #check(pod: Pod, volume: NonNullable<Pod['spec']['volumes']>[number], sources: VolumeSources): Promise<void> {
    const namespace = pod.metadata.namespace ?? '';
    const { configMap, secret } = volume;
    if (configMap && !configMap.optional && !(await sources.configMap(namespace, configMap.name ?? ''))) {
      throw new VolumeError(
        `MountVolume.SetUp failed for volume "${volume.name}" : configmap "${configMap.name}" not found`,
      );
    }
    if (secret && !secret.optional && !(await sources.secret(namespace, secret.secretName ?? ''))) {
      throw new VolumeError(
        `MountVolume.SetUp failed for volume "${volume.name}" : secret "${secret.secretName}" not found`,
      );
    }
  }
}
