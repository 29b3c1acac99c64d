/**
 * The disk of a simulated node: images, data written by containers, and pod directories. It is already partly used when
 * the simulation starts.
 */
import type { PersistedText } from '../../node-agent/housekeeping/persisted-text.js';
import { fullName } from '../../node-agent/housekeeping/pulled-images.js';
import type { Observed } from '../../node-agent/housekeeping/thresholds.js';
import type { RuntimeEvent } from '../../node-agent/containers/container-runtime.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';

export const GIB = 1024 ** 3;
export const diskBytes = 100 * GIB;
/** Enough images to exceed the disk usage threshold. */
const OLD_IMAGES_MAX = 87;
const AN_HOUR_MS = 3_600_000;

interface Written {
  readonly podUid: string;
  isRunning: boolean;
  bytes: number;
}

/** A file in which the agent persists state. */
class DiskText implements PersistedText {
  constructor(private text: string) {}

  exists(): boolean {
    return true;
  }

  async read(): Promise<string> {
    return this.text;
  }

  async write(text: string): Promise<void> {
    this.text = text;
  }
}

export class SimDisk {
  /** Maps an image's full name to its id. All images have the same size. */
  readonly images = new Map<string, string>();
  readonly imageList: PersistedText;
  /** Writable layers, by container id. */
  readonly #layers = new Map<string, Written>();
  /** Pod directories, by path. */
  readonly #folders = new Map<string, { readonly podUid: string; bytes: number }>();

  /** The disk starts with images that the agent pulled for earlier pods and may delete. */
  constructor(
    private readonly random: SeededRandom,
    nowMs: number,
  ) {
    for (let i = random.pick([0, 5, OLD_IMAGES_MAX]); i > 0; i--) this.images.set(fullName(`old-${i}:1`), `old-${i}:1`);
    const pulled = [...this.images].map(([name, id]) => [name, { id, pulledAtMs: nowMs - AN_HOUR_MS, usedAtMs: 0 }]);
    this.imageList = new DiskText(JSON.stringify(Object.fromEntries(pulled)));
  }

  get room(): Observed {
    const files = [...this.#layers.values(), ...this.#folders.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    return { capacity: diskBytes, available: Math.max(0, diskBytes - this.images.size * GIB - files) };
  }

  seen({ kind, id, pod }: RuntimeEvent): void {
    if (kind === 'started') this.#layers.set(id, { podUid: pod.uid, isRunning: true, bytes: this.random.next() * GIB });
    if (kind === 'removed') this.#layers.delete(id);
    const layer = this.#layers.get(id);
    if (kind === 'exited' && layer) layer.isRunning = false;
  }

  makeFolder(podUid: string, path: string): void {
    if (!this.#folders.has(path)) this.#folders.set(path, { podUid, bytes: 0 });
  }

  removeFolders(podUid: string): void {
    for (const [path, folder] of this.#folders) if (folder.podUid === podUid) this.#folders.delete(path);
  }

  layerBytes(container: string): number {
    return this.#layers.get(container)?.bytes ?? 0;
  }

  sizesOf(folders: readonly string[]): ReadonlyMap<string, number> {
    return new Map(folders.map((path) => [path, this.#folders.get(path)?.bytes ?? 0]));
  }

  /** One running container writes until the disk is nearly full, and others write a little. */
  fill(): void {
    const running = [...this.#layers.values()].filter(({ isRunning }) => isRunning);
    for (const layer of running) if (this.random.chance(0.5)) this.#writes(layer, this.random.next() * 4 * GIB);
    const left = this.random.next() * 0.15 * diskBytes;
    if (running.length > 0) this.#writes(this.random.pick(running), Math.max(0, this.room.available - left));
  }

  #writes(layer: Written, bytes: number): void {
    const folder = [...this.#folders.values()].find(({ podUid }) => podUid === layer.podUid);
    (folder && this.random.chance(0.7) ? folder : layer).bytes += bytes;
  }

  /** The bytes used by running containers and pod directories, by pod uid. */
  get uses(): ReadonlyMap<string, number> {
    const uses = new Map<string, number>();
    const running = [...this.#layers.values()].filter(({ isRunning }) => isRunning);
    for (const { podUid, bytes } of [...running, ...this.#folders.values()])
      uses.set(podUid, (uses.get(podUid) ?? 0) + bytes);
    return uses;
  }

  hasRunning(pod: string): boolean {
    return [...this.#layers.values()].some(({ podUid, isRunning }) => isRunning && podUid === pod);
  }
}
