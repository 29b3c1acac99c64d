/**
 * Which of the machine's images this agent has pulled, by their full names. Nothing else is its to delete: a machine with Docker has images that its user built or loaded.
 * The list is kept, because images outlive agents; where it is lost, they stay.
 */
import type { Clock } from '../../runtime/process/clock.js';
import { formatImageReference, parseImageReference } from '../containers/image-reference.js';
import type { KeptText } from './kept-text.js';

export interface PulledImage {
  /** What the name meant then. It may be another image by now, which somebody has built. */
  readonly id: string;
  readonly pulledAtMs: number;
  /** 0 where it was never seen in use. */
  readonly usedAtMs: number;
  /** Hashes of the credentials that the registry let have it; absent where anybody may. */
  readonly by?: readonly string[];
}

/** Those that are remembered of one image. */
const CREDENTIALS_MAX = 100;

export class PulledImages {
  #images: Promise<Map<string, PulledImage>> | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly list: KeptText,
    private readonly clock: Pick<Clock, 'now'>,
  ) {}

  /** By full names. */
  all(): Promise<ReadonlyMap<string, PulledImage>> {
    return this.#all();
  }

  /** `isNew`: no image had this name before the pull. One that had it belongs to whoever brought it here. `by`: undefined where it takes none of a pod's own credentials. */
  async pulled(name: string, id: string, isNew: boolean, by?: string): Promise<void> {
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

  /** Hashes of credentials of which a pod must have one; undefined where it needs none. */
  async neededFor(name: string, id: string): Promise<readonly string[] | undefined> {
    const known = (await this.#all()).get(fullName(name));
    return known?.id === id ? known.by : undefined;
  }

  /** `inUse`: ids. */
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

  /** One after the other. What a full disk refuses is written with the next change. */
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
