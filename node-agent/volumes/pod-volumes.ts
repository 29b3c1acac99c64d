/** The port to a machine's directories for pods: DiskVolumes on Linux, SimulatedVolumes elsewhere. All methods are repeatable. */
import type { Readable } from 'node:stream';
import type { CsiVolumeInfo } from '../../schemas/messages/csi-volumes.js';
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import type { ConfigMap, PersistentVolume, Pod, Secret } from '../../schemas/meta/object.js';

/** What volumes of a pod need from the API, fetched by the agent. */
export interface VolumeSources {
  configMap(namespace: string, name: string): Promise<ConfigMap | undefined>;
  secret(namespace: string, name: string): Promise<Secret | undefined>;
  /** Of a claim; undefined while it has none. */
  volume(claim: string): Promise<PersistentVolume | undefined>;
  /** For the storage driver of a volume of the pod, by its name there. */
  driverFacts(volume: string): Promise<CsiVolumeInfo>;
  /** Its file system is as large as it is. */
  volumeGrown(volume: string): Promise<void>;
  /** The pod waits, because all files of the volume are given to its group. */
  ownershipIsSlow(volume: string): void;
  token(audience: string, expirationSeconds: number): Promise<{ token: string; expiresAtMs: number }>;
}

/** An image whose files are a volume. */
export interface VolumeImage {
  readonly id: string;
  /** Hands its files over as a tar archive. */
  unpack(into: (archive: Readable) => Promise<void>): Promise<void>;
}

/** Thrown by `prepare`: the pod stays ContainerCreating with a FailedMount event of this message. */
export class VolumeError extends Error {
  override readonly name = 'VolumeError';
}

export interface PodVolumes {
  /** Makes all volumes of the pod; answers volume name → path on the host. */
  prepare(pod: Pod, sources: VolumeSources): Promise<ReadonlyMap<string, string>>;
  /** Rewrites configMap, secret, projected and downwardAPI volumes whose content changed, and renews tokens (atomically: `..data`). Returns after how many ms to do it again; undefined where there are none. */
  refresh(pod: Pod, sources: VolumeSources): Promise<number | undefined>;
  /** The path to bind for a subPath of a volume, opened safely; created where absent. Throws VolumeError. */
  subPath(pod: Pod, volumeName: string, subPath: string): Promise<string>;
  /** What containers have written into a file of a volume. Throws VolumeError. */
  readVolume(pod: Pod, volumeName: string, path: string, bytesMax: number): Promise<string>;
  /** A file of the pod's own (etc-hosts, resolv.conf, termination log of a container): its host path after the content is written. `mode` octal. */
  writeFile(podUid: string, name: string, content: string, mode: number): Promise<string>;
  readFile(podUid: string, name: string, bytesMax: number): Promise<string>;
  /** Makes a volume what an image holds, unless it is so already; only then the image is asked for. Throws what that throws, and VolumeError. */
  placeImage(pod: Pod, volume: string, image: () => Promise<VolumeImage>): Promise<void>;
  /** Deletes the emptyDirs of a pod that has ended. */
  removeScratch(pod: Pod): Promise<void>;
  /** All containers of the pod have ended for good: other pods and nodes may have its disks and devices. */
  release(podUid: string): Promise<void>;
  /** Unmounts and deletes everything of the pod. */
  remove(podUid: string): Promise<void>;
  /** A folder that is a claim's volume, and outlives its pods: its path. Throws VolumeError. */
  makeFolder(folder: VolumeDirectory): Promise<string>;
  /** Deletes it with everything in it. Throws VolumeError. */
  removeFolder(folder: VolumeDirectory): Promise<void>;
  /** Uids that have something on disk. */
  list(): Promise<readonly string[]>;
  /** The machine's own resolv.conf content, safe to use in pods (no 127.0.0.53). */
  hostDns(): Promise<{ servers: readonly string[]; searches: readonly string[]; options: readonly string[] }>;
  /** The machine's own /etc/hosts. */
  hostNames(): Promise<string>;
}
