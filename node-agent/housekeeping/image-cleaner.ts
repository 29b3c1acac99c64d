/**
 * Deletes unused images that this agent pulled when the image filesystem fills up. The engine refuses to delete an
 * image that a container uses.
 */
import { formatBytes } from '../../schemas/text/format-bytes.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { Pod } from '../../schemas/meta/object.js';
import { imageRequestOf } from '../../schemas/sites/image-pulls.js';
import { containerNamed, namesOfContainers } from '../pod/pod-facts.js';
import { type ContainerRuntime, type ContainerState, RuntimeError } from '../containers/container-runtime.js';
import { fullName, type PulledImages, repositoryOf } from './pulled-images.js';
import { retainedImages } from './retained-images.js';
import type { Observed } from './thresholds.js';
import {
  bytesToFree,
  type ImageGcPolicy,
  type StoredImage,
  type UnusedImage,
  unusedImages,
  usedPercent,
} from './unused-images.js';

/** A pod whose images are in use. */
export interface ImageUser {
  readonly pod: Pod;
  /** None of the pod's containers will start again. */
  readonly stopped: boolean;
}

export interface ImageCleanerDependencies {
  readonly runtime: Pick<ContainerRuntime, 'list' | 'image' | 'listImages' | 'removeImage'>;
  readonly pulled: PulledImages;
  readonly gcPolicy: ImageGcPolicy;
  readonly clock: Pick<Clock, 'now'>;
  readonly logger: Logger;
  /** Returns the usage of the image filesystem, or undefined if it is on another machine. */
  readonly disk: () => Promise<Observed | undefined>;
  readonly pods: () => Iterable<ImageUser>;
  /** A node in a site retains previous and requested images. */
  readonly machine?: { readonly isInSite: boolean; readonly connected?: boolean };
}

export class ImageCleaner {
  constructor(private readonly deps: ImageCleanerDependencies) {}

  /**
   * Frees space down to the low threshold if usage exceeds the high one. Returns a message if it could not free enough.
   * Throws RuntimeError.
   */
  async collectGarbage(): Promise<string | undefined> {
    const unused = await this.#unused(false); // Also records which images are in use now.
    const disk = await this.deps.disk();
    const wanted = disk ? bytesToFree(disk, this.deps.gcPolicy) : 0;
    if (!disk || wanted <= 0) return undefined;
    const freed = await this.#remove(unused, disk.available, wanted);
    return freed < wanted ? notEnough(disk, freed) : undefined;
  }

  /** Deletes all unused images. Throws RuntimeError. */
  async removeUnused({ includesRetained = false } = {}): Promise<void> {
    await this.#remove(await this.#unused(includesRetained), 0, Number.POSITIVE_INFINITY);
  }

  async #unused(includesRetained: boolean) {
    const { runtime, pulled, clock, pods, machine } = this.deps;
    // A starting agent does not know its spares yet, and they have no containers that would show their images.
    if (machine?.isInSite && machine.connected === false) return [];
    const listedAtMs = clock.now();
    const images = await runtime.listImages();
    await pulled.forgetMissing(new Set(images.map(({ id }) => id)), listedAtMs);
    // Query the engine, because a freshly started agent does not know the pods of all its containers yet.
    const { containers } = await runtime.list();
    const inUse = idsInUse(images, containers, pods());
    await pulled.used(inUse);
    const all = await pulled.all();
    if (includesRetained || !machine?.isInSite) return unusedImages(images, all, inUse, clock.now());
    const requested = [...pods()].flatMap(({ pod }) => imageRequestOf(pod)?.images ?? []);
    const next = idsNamed(
      images,
      requested.map(({ image }) => image),
    );
    const kept = new Set([...inUse, ...next, ...retainedImages(all, inUse, clock.now())]);
    return unusedImages(images, all, kept, clock.now());
  }

  /** Returns the number of bytes freed. Images share layers, so this is measured on the filesystem. */
  async #remove(unused: readonly UnusedImage[], beforeBytes: number, wantedBytes: number): Promise<number> {
    const { runtime, pulled, logger, disk } = this.deps;
    let freed = 0;
    for (const { id, names } of unused) {
      if (freed >= wantedBytes) break;
      try {
        // Docker deletes by ID only an image with a single name. A name may have moved since the listing.
        for (const name of names.slice(1)) if ((await runtime.image(name))?.id === id) await runtime.removeImage(name);
        await runtime.removeImage(id);
        await pulled.forget(id);
        logger.info({ image: names[0] ?? id }, 'deleted unused image');
      } catch (error) {
        // The user has a container, a build or a name that depends on the image.
        if (!(error instanceof RuntimeError) || error.kind !== 'invalid') throw error;
      }
      freed = ((await disk())?.available ?? 0) - beforeBytes;
    }
    return freed;
  }
}

/** Returns the IDs of images that containers use or that a running pod may need for a restart. */
function idsInUse(
  images: readonly StoredImage[],
  containers: readonly ContainerState[],
  pods: Iterable<ImageUser>,
): ReadonlySet<string> {
  const wanted: string[] = [];
  for (const { pod, stopped } of pods) {
    if (stopped) continue;
    for (const { image } of pod.spec.volumes ?? []) wanted.push(image?.reference ?? '');
    for (const name of namesOfContainers(pod)) wanted.push(containerNamed(pod, name)?.image ?? '');
  }
  return new Set([...containers.map(({ imageId }) => imageId), ...idsNamed(images, wanted)]);
}

function idsNamed(images: readonly StoredImage[], references: readonly string[]): string[] {
  const wanted = new Set(references.map(storedNameOf));
  return images
    .filter(({ id, names }) => [id, ...names].some((name) => wanted.has(storedNameOf(name))))
    .map(({ id }) => id);
}

/** A runtime ignores the tag of a reference that also has a digest. */
function storedNameOf(reference: string): string {
  const at = reference.indexOf('@');
  return at < 0 ? fullName(reference) : repositoryOf(reference) + reference.slice(at);
}

/** The kubelet's message. */
function notEnough(disk: Observed, freedBytes: number): string {
  const used = `${usedPercent(disk)}% of ${formatBytes(disk.capacity)} used`;
  return [
    `Insufficient free disk space on the node's image filesystem (${used}).`,
    `Failed to free sufficient space by deleting unused images (freed ${Math.max(0, freedBytes)} bytes).`,
    'Investigate disk usage, as it could be used by active images, logs, volumes, or other data.',
  ].join(' ');
}
