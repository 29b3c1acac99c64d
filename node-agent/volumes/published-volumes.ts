/**
 * Shows pods' volumes at `/var/lib/kubelet/pods/UID/volumes/PLUGIN/NAME`, where backup agents such as Velero's read
 * and restore them. These are bind mounts: the data stays where it is, and containers do not depend on them. Nothing is
 * mounted until a pod of this node mounts that directory.
 */
import { join } from 'node:path';
import type { Logger } from '../../runtime/process/logger.js';
import { claimNameOf } from '../../schemas/kinds/pod/pod-claims.js';
import type { Pod, Volume } from '../../schemas/meta/object.js';
import { joinKubeletDirectory } from './csi/kubelet-directory.js';
import { createPodDirectory, publishVolume, removePodDirectory } from './csi/kubelet-pod-directories.js';
import { KeyedMutex } from '../../runtime/process/keyed-mutex.js';
import { isOfDriver } from './driver-volumes.js';
import type { VolumeSources } from './pod-volumes.js';

export interface PublishedVolumesOptions {
  /** The kubelet's directory. */
  readonly root: string;
  readonly dataDirectory: string;
  readonly logger: Logger;
}

interface PreparedPod {
  readonly pod: Pod;
  /** By volume name. */
  readonly paths: ReadonlyMap<string, string>;
  readonly sources: Pick<VolumeSources, 'volume'>;
  isPublished: boolean;
}

/** The kubelet's plugin names, by volume source field. The kubelet does not expose hostPath and image volumes. */
const PLUGINS = {
  emptyDir: 'empty-dir',
  configMap: 'configmap',
  secret: 'secret',
  downwardAPI: 'downward-api',
  projected: 'projected',
  nfs: 'nfs',
} as const;

export class PublishedVolumes {
  readonly #pods = new Map<string, PreparedPod>();
  readonly #turns = new KeyedMutex();
  #isEnabled = false;

  constructor(private readonly options: PublishedVolumesOptions) {}

  /** Call it when a pod's volumes are ready. Never rejects: pods run whether or not this works. */
  async add(pod: Pod, paths: ReadonlyMap<string, string>, sources: PreparedPod['sources']): Promise<void> {
    const { uid } = pod.metadata;
    this.#pods.set(uid, { pod, paths, sources, isPublished: false });
    if (this.#isEnabled || !readsPodVolumes(pod, this.options.root)) return void (await this.publish(uid));
    const { root, dataDirectory, logger } = this.options;
    try {
      await joinKubeletDirectory(root, dataDirectory);
    } catch (error) {
      return logger.warn({ error: (error as Error).message }, 'failed to expose pod volumes to backup agents');
    }
    this.#isEnabled = true;
    // Velero checks at its start that every running pod has a directory.
    for (const each of this.#pods.keys()) await this.publish(each);
  }

  /** False if it has to be tried again. Never rejects. */
  publish(uid: string): Promise<boolean> {
    if (!this.#isEnabled) return Promise.resolve(true);
    return this.#turns.run(uid, async () => {
      const prepared = this.#pods.get(uid);
      if (!prepared || prepared.isPublished) return true;
      try {
        await this.#mountAll(prepared);
        prepared.isPublished = true;
      } catch (error) {
        const details = { pod: prepared.pod.metadata.name, error: (error as Error).message };
        this.options.logger.warn(details, "failed to expose a pod's volumes to backup agents");
      }
      return prepared.isPublished;
    });
  }

  /** Also works for a previous agent's pods. Idempotent. Throws if something stays mounted. */
  remove(uid: string): Promise<void> {
    const { root, dataDirectory } = this.options;
    this.#pods.delete(uid);
    return this.#turns.run(uid, () => removePodDirectory(join(root, 'pods', uid), dataDirectory));
  }

  async #mountAll(prepared: PreparedPod): Promise<void> {
    const { pod, paths } = prepared;
    const directory = join(this.options.root, 'pods', pod.metadata.uid);
    await createPodDirectory(directory, this.options.dataDirectory);
    for (const volume of pod.spec.volumes ?? []) {
      const source = paths.get(volume.name);
      if (source === undefined || isOfDriver(source)) continue; // CSI drivers mount there themselves.
      const location = await locationOf(prepared, volume);
      if (location) await publishVolume(source, join(directory, 'volumes', `kubernetes.io~${location}`));
    }
  }
}

/** `PLUGIN/NAME`. A claim's directory has the name of its PersistentVolume. */
async function locationOf({ pod, sources }: PreparedPod, volume: Volume): Promise<string | undefined> {
  const claim = claimNameOf(pod, volume);
  if (claim === undefined) {
    const plugin = Object.entries(PLUGINS).find(([field]) => field in volume)?.[1];
    return plugin && `${plugin}/${volume.name}`;
  }
  const bound = await sources.volume(claim);
  if (!bound) throw new Error(`persistentvolumeclaim "${claim}" is not bound`);
  const { local, nfs, volumeMode } = bound.spec;
  if (volumeMode === 'Block' || !(local ?? nfs)) return undefined;
  return `${local ? 'local-volume' : 'nfs'}/${bound.metadata.name}`;
}

/** CSI drivers mount the same directory, bidirectionally, and have no use for other volumes. */
function readsPodVolumes({ spec }: Pod, root: string): boolean {
  const pods = join(root, 'pods/');
  const names = (spec.volumes ?? []).flatMap(({ name, hostPath }) => {
    const path = hostPath && join(hostPath.path, '/');
    return path === join(root, '/') || path?.startsWith(pods) ? [name] : [];
  });
  if (names.length === 0) return false;
  return [...(spec.initContainers ?? []), ...spec.containers].some(({ volumeMounts = [] }) =>
    volumeMounts.some(({ name, mountPropagation }) => names.includes(name) && mountPropagation !== 'Bidirectional'),
  );
}
