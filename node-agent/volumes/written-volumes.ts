/** Manages the volumes whose content the agent writes: ConfigMaps, Secrets, credentials and the downward API. */
import { createHash } from 'node:crypto';
import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '../../runtime/process/clock.js';
import type { Pod, Volume } from '../../schemas/meta/object.js';
import type { RootWork } from '../root-work/root-tasks.js';
import { hasData, type VolumeContent, writeAtomically } from './atomic-writer.js';
import type { NodeAllocatable } from './downward-api.js';
import { mountsBelow } from './mounts-below.js';
import { type PodDirectories, VOLUME_MODE } from './pod-directories.js';
import { VolumeError, type VolumeSources } from './pod-volumes.js';
import { TokenCache } from './token-cache.js';
import { type ContentContext, contentOf } from './volume-content.js';
import { agentLimits } from '../agent-limits.js';
import { SizeBudget } from '../size-budget.js';

interface WrittenVolumesDependencies {
  readonly directories: PodDirectories;
  readonly clock: Clock;
  readonly allocatable: () => NodeAllocatable;
  readonly asRoot: RootWork;
  readonly isRoot: boolean;
}

/** What a pod's volumes share while each of them is written once. */
export interface WritePass {
  readonly budget: SizeBudget;
  readonly mountPoints: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Not a VolumeError, so that a pod that has outgrown the limit restarts with the files that it has. */
export class ContentTooLargeError extends Error {}

export const startWritePass = (pod: Pod): WritePass => ({
  budget: new SizeBudget(agentLimits.volumeContentBytesMax, "the files of the pod's volumes", ContentTooLargeError),
  mountPoints: mountsBelow(pod),
});

function timestampOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 19).replace(/[-T:]/g, '_');
}

function digestOf(content: VolumeContent, mountPoints: ReadonlySet<string>): string {
  const hash = createHash('sha256').update(JSON.stringify([...mountPoints]));
  for (const [path, { data, mode }] of content) hash.update(JSON.stringify([path, mode, data.length])).update(data);
  return hash.digest('base64url');
}

export class WrittenVolumes {
  readonly #tokens: TokenCache;
  /**
   * Digests of the content on disk, by pod and volume. Containers cannot modify these files, and comparing them every
   * minute would dominate the cost of an idle pod.
   */
  readonly #digests = new Map<string, Map<string, string>>();

  constructor(private readonly deps: WrittenVolumesDependencies) {
    this.#tokens = new TokenCache(deps.clock);
  }

  /** If the content cannot be fetched, keeps the previously written files, so that the pod's containers can restart. */
  async create(pod: Pod, volume: Volume, sources: VolumeSources, pass: WritePass): Promise<void> {
    this.#digests.get(pod.metadata.uid)?.delete(volume.name);
    try {
      await this.write(pod, volume, sources, pass);
    } catch (error) {
      if (error instanceof VolumeError || !(await hasData(this.deps.directories.volume(pod.metadata.uid, volume.name))))
        throw error;
    }
  }

  async write(pod: Pod, volume: Volume, sources: VolumeSources, pass: WritePass): Promise<void> {
    const { directories, clock, allocatable, asRoot, isRoot } = this.deps;
    const { uid } = pod.metadata;
    const token = (path: string, audience: string, seconds: number) =>
      this.#tokens.token(`${uid}/${volume.name}/${path}`, audience, seconds, sources);
    const certificateOf: ContentContext['certificateOf'] = async (at, keyType) => {
      const { PodCertificates } = await import('./certificates/pod-certificates.js');
      return new PodCertificates(directories, clock).credentialOf(uid, at, keyType, sources);
    };
    const content = await contentOf(volume, {
      pod,
      sources,
      tokens: { token },
      certificateOf,
      node: allocatable(),
      isRoot,
      budget: pass.budget,
    });
    const mountPoints = pass.mountPoints.get(volume.name) ?? new Set<string>();
    const digest = digestOf(content, mountPoints);
    const digests = this.#digests.get(uid) ?? new Map<string, string>();
    if (digests.get(volume.name) === digest) return;
    digests.delete(volume.name); // A failed write may still have changed the files.
    const path = directories.volume(uid, volume.name);
    await mkdir(path, { recursive: true, mode: 0o755 });
    await chmod(path, VOLUME_MODE);
    const gid = pod.spec.securityContext?.fsGroup;
    await writeAtomically(path, content, timestampOf(clock.now()), async (directory) => {
      for (const [file, { owner }] of content)
        if (owner !== undefined) await asRoot({ kind: 'owner', path: join(directory, file), uid: owner });
      if (gid !== undefined) await asRoot({ kind: 'group', path: directory, group: { gid, readOnly: true } });
    });
    // Create nested mount points here, because containers mount the volume read-only.
    for (const mountPoint of mountPoints) await mkdir(join(path, mountPoint), { recursive: true, mode: 0o755 });
    this.#digests.set(uid, digests.set(volume.name, digest));
  }

  /** Drops a pod's cached tokens and digests. */
  forget(podUid: string): void {
    this.#tokens.forget(podUid);
    this.#digests.delete(podUid);
  }
}
