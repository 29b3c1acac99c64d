/**
 * Records which images this agent has pulled, by full name. Only those may be deleted, because a machine with Docker
 * also has images that its user built or loaded. The list is persisted across restarts. If it is lost, the images stay.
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
  /** Hashes of the credentials with which the image was pulled. Absent if any pod may use it. */
  readonly by?: readonly string[];
}

/** The maximum number of credentials recorded per image. */
const CREDENTIALS_MAX = 100;

export class PulledImages {
  #images: Promise<Map<string, PulledImage>> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly list: PersistedText,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** Returns the pulled images by full name. */
  all(): Promise<ReadonlyMap<string, PulledImage>> {
    return this.#all();
  }

  /**
   * Records a pull. `isNew` means that no image had this name before; an image that existed already is not ours to
   * delete. `by` is undefined if none of the pod's credentials were needed.
   */
  async recordPull(name: string, id: string, isNew: boolean, by?: string): Promise<void> {
    const images = await this.#all();
    const full = fullName(name);
    const known = images.get(full);
    const isSame = known?.id === id;
    if (!isSame && !isNew && !known) return;
    const before = isSame ? known : { id, pulledAtMs: this.clock.now(), usedAtMs: 0, by: [] };
    if (isSame && (!before.by || (by !== undefined && before.by.includes(by)))) return;
    const { by: earlier = [], ...rest } = before;
    images.set(full, by === undefined ? rest : { ...rest, by: [...earlier, by].slice(-CREDENTIALS_MAX) });
    await this.#save(images);
  }

  /** Returns the hashes of credentials, one of which a pod needs, or undefined if it needs none. */
  async requiredCredentials(name: string, id: string): Promise<readonly string[] | undefined> {
    const known = (await this.#all()).get(fullName(name));
    return known?.id === id ? known.by : undefined;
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

  async forget(names: Iterable<string>): Promise<void> {
    const images = await this.#all();
    const known = [...names].filter((name) => images.delete(name));
    if (known.length > 0) await this.#save(images);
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

/** `nginx` → `docker.io/library/nginx:latest`. */
export function fullName(name: string): string {
  const reference = parseImageReference(name);
  return reference ? formatImageReference(reference) : name;
}
