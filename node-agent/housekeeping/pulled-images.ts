/**
 * Records which images this agent has pulled. Only those may be deleted, because a machine with Docker also has images
 * that its user built or loaded. The list is persisted across restarts. If it is lost, the images stay.
 *
 * An entry's key is the full name that was pulled, while that name is this agent's to delete. If the name has moved to
 * another image, or belongs to the user, the key is `NAME ID`.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { formatImageReference, parseImageReference } from '../../schemas/kinds/pod/image-reference.js';
import type { PersistedText } from './persisted-text.js';

export interface PulledImage {
  /** The image ID at the time of the pull. The name may since have been reassigned to a locally built image. */
  readonly id: string;
  readonly pulledAtMs: number;
  /** 0 if the image was never seen in use. */
  readonly usedAtMs: number;
  /** Hashes of the logins with which the image was pulled, and their Secrets' UIDs. Absent if any pod may use it. */
  readonly by?: readonly string[];
}

/** The maximum number of credentials recorded per image. */
const CREDENTIALS_MAX = 100;
/** The maximum number of entries that are kept for private images which the runtime does not have. */
const MISSING_MAX = 1_000;

export class PulledImages {
  #images: Promise<Map<string, PulledImage>> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly list: PersistedText,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** Returns the pulled images by key. */
  all(): Promise<ReadonlyMap<string, PulledImage>> {
    return this.#all();
  }

  /**
   * Records a pull. `previousId` is the image that had this name before, if any. `by` is undefined if none of the pod's
   * credentials were needed.
   */
  async recordPull(name: string, id: string, previousId: string | undefined, by?: string): Promise<void> {
    const images = await this.#all();
    const full = fullName(name);
    const named = images.get(full);
    const known = findEntry(images, full, id);
    // The registry only confirmed an image that the user has brought here.
    if (previousId === id && entriesFor(images, full, id).length === 0) return;
    const isOwnName = previousId === undefined || named?.id === previousId || named?.id === id;
    const key = isOwnName ? full : keyById(full, id);
    const entry = withCredential(known ?? { id, pulledAtMs: this.clock.now(), usedAtMs: 0, by: [] }, by);
    if (images.get(key) === entry) return;
    if (named && named.id !== id) images.set(keyById(full, named.id), named);
    for (const replaced of [full, keyById(full, id)]) images.delete(replaced);
    images.set(key, entry);
    await this.#save(images);
  }

  /** Returns the hashes of credentials, one of which a pod needs, or undefined if it needs none. */
  async requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined> {
    const entries = entriesFor(await this.#all(), fullName(name), id);
    return entries.length > 0 && entries.every(({ by }) => by) ? entries.flatMap(({ by = [] }) => by) : undefined;
  }

  /** Updates the last-used time of the images whose IDs are in `inUse`. */
  async used(inUse: ReadonlySet<string>): Promise<void> {
    const images = await this.#all();
    const usedAtMs = this.clock.now();
    const used = [...images].filter(([, { id }]) => inUse.has(id));
    if (used.length === 0) return;
    for (const [name, image] of used) images.set(name, { ...image, usedAtMs });
    await this.#save(images);
  }

  /** Forgets an image that was deleted. */
  async forget(id: string): Promise<void> {
    await this.#delete([...(await this.#all())].filter(([, image]) => image.id === id));
  }

  /**
   * Forgets the images that something else has deleted, so that they are the user's if they return. Private images stay
   * protected, because they may be in a runtime that the node used before. `stored` holds the IDs listed at `listedAtMs`.
   */
  async forgetMissing(stored: ReadonlySet<string>, listedAtMs: number): Promise<void> {
    const missing = [...(await this.#all())].filter(
      ([, { id, pulledAtMs }]) => !stored.has(id) && pulledAtMs < listedAtMs,
    );
    const oldestPrivate = missing.filter(([, { by }]) => by).slice(0, -MISSING_MAX);
    await this.#delete([...missing.filter(([, { by }]) => !by), ...oldestPrivate]);
  }

  async #delete(entries: readonly (readonly [key: string, image: PulledImage])[]): Promise<void> {
    const images = await this.#all();
    for (const [key] of entries) images.delete(key);
    if (entries.length > 0) await this.#save(images);
  }

  #all(): Promise<Map<string, PulledImage>> {
    return (this.#images ??= this.list
      .read()
      .then((text) => new Map(Object.entries<PulledImage>(JSON.parse(text))))
      .catch(() => new Map()));
  }

  /** Writes are serialized. One that fails, for example on a full disk, is repeated with the next change. */
  #save(images: ReadonlyMap<string, PulledImage>): Promise<void> {
    this.#saving = this.#saving
      .then(() => this.list.write(JSON.stringify(Object.fromEntries(images))))
      .catch(() => undefined);
    return this.#saving;
  }
}

const keyById = (name: string, id: string): string => `${name} ${id}`;

function findEntry(images: ReadonlyMap<string, PulledImage>, name: string, id: string): PulledImage | undefined {
  const named = images.get(name);
  return named?.id === id ? named : images.get(keyById(name, id));
}

/** A digest or an ID refers to an image under whichever names it was pulled. Any other tag is the user's. */
function entriesFor(images: ReadonlyMap<string, PulledImage>, name: string, id: string): PulledImage[] {
  const exact = findEntry(images, name, id);
  const isByContent = name.includes('@') || name.startsWith('docker.io/library/sha256:');
  return isByContent ? [...images.values()].filter((image) => image.id === id) : exact ? [exact] : [];
}

/** Returns the same object if nothing changes. */
function withCredential(image: PulledImage, by: string | undefined): PulledImage {
  const { by: earlier, ...rest } = image;
  if (!earlier || (by !== undefined && earlier.includes(by))) return image;
  return by === undefined ? rest : { ...rest, by: [...earlier, by].slice(-CREDENTIALS_MAX) };
}

/** Returns the repository of a name, or of an entry's key. */
export function repositoryOf(key: string): string {
  const reference = parseImageReference(key.split(' ', 1)[0]!);
  return reference ? `${reference.domain}/${reference.path}` : key;
}

/** `nginx` → `docker.io/library/nginx:latest`. */
export function fullName(name: string): string {
  const reference = parseImageReference(name);
  return reference ? formatImageReference(reference) : name;
}
