/** Who has which device. Kept on disk, as containers keep their devices over restarts of agent, plug-in and machine. Its decisions are pure. */
import { readFile } from 'node:fs/promises';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Device, Mount } from '../containers/container-runtime.js';

/** What a container gets with its devices. */
export interface Granted {
  readonly env: Readonly<Record<string, string>>;
  readonly mounts: readonly Mount[];
  readonly devices: readonly Device[];
  readonly cdi: readonly string[];
}

export interface Holding {
  readonly pod: string;
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  /** It ends before the pod's other containers begin: they may have its devices, too. */
  readonly isPassing: boolean;
  readonly granted: Granted;
}

type Asking = Pick<Holding, 'pod' | 'container' | 'resource'>;

const isSame = (a: Asking, b: Asking): boolean =>
  a.pod === b.pod && a.container === b.container && a.resource === b.resource;

export interface Choice {
  /** The pod's own init containers had them. */
  readonly reused: readonly string[];
  readonly available: readonly string[];
}

/** From what a container may choose. */
export function choiceOf(holdings: readonly Holding[], healthy: readonly string[], asking: Asking): Choice {
  const ofResource = holdings.filter(({ resource }) => resource === asking.resource);
  const isOwn = ({ pod, isPassing }: Holding) => pod === asking.pod && isPassing;
  const taken = new Set(ofResource.filter((each) => !isOwn(each)).flatMap(({ ids }) => ids));
  const passing = new Set(ofResource.filter(isOwn).flatMap(({ ids }) => ids));
  const available = healthy.filter((id) => !taken.has(id));
  return { reused: available.filter((id) => passing.has(id)), available };
}

export class DeviceBook {
  #holdings: readonly Holding[] = [];
  #saving = Promise.resolve();

  constructor(private readonly file: string) {}

  async open(): Promise<void> {
    const saved = await readFile(this.file, 'utf8').catch(() => '[]');
    this.#holdings = JSON.parse(saved) as Holding[];
  }

  get all(): readonly Holding[] {
    return this.#holdings;
  }

  find(asking: Asking): Holding | undefined {
    return this.#holdings.find((each) => isSame(each, asking));
  }

  /** Resolves when it is on disk: only then a container may have them. */
  async add(holding: Holding): Promise<void> {
    this.#holdings = [...this.#holdings.filter((each) => !isSame(each, holding)), holding];
    await this.#save();
  }

  async forget(pod: string): Promise<void> {
    if (!this.#holdings.some((each) => each.pod === pod)) return;
    this.#holdings = this.#holdings.filter((each) => each.pod !== pod);
    await this.#save();
  }

  #save(): Promise<void> {
    const write = () => writeFileAtomic(this.file, JSON.stringify(this.#holdings), 0o600);
    return (this.#saving = this.#saving.then(write, write));
  }
}
