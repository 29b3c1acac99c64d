/**
 * Records which container has which devices. The record is persisted, because containers keep their devices across
 * restarts of the agent, the plugin and the machine.
 */
import { readFile } from 'node:fs/promises';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import type { Device, Mount } from '../containers/container-runtime.js';

/** The environment, mounts and device nodes that a container gets with its devices. */
export interface Granted {
  readonly env: Readonly<Record<string, string>>;
  readonly mounts: readonly Mount[];
  readonly devices: readonly Device[];
  readonly cdi: readonly string[];
}

export interface DeviceAllocation {
  readonly pod: string;
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  /** The container is an init container that exits before the others start, so they may reuse its devices. */
  readonly isPassing: boolean;
  readonly granted: Granted;
}

type AllocationKey = Pick<DeviceAllocation, 'pod' | 'container' | 'resource'>;

const isSame = (a: AllocationKey, b: AllocationKey): boolean =>
  a.pod === b.pod && a.container === b.container && a.resource === b.resource;

export interface Choice {
  /** Devices that the pod's own init containers had. */
  readonly reused: readonly string[];
  readonly available: readonly string[];
}

/** Returns the devices that a container may be allocated. Pure. */
export function choiceOf(
  holdings: readonly DeviceAllocation[],
  healthy: readonly string[],
  key: AllocationKey,
): Choice {
  const ofResource = holdings.filter(({ resource }) => resource === key.resource);
  const isOwn = ({ pod, isPassing }: DeviceAllocation) => pod === key.pod && isPassing;
  const taken = new Set(ofResource.filter((each) => !isOwn(each)).flatMap(({ ids }) => ids));
  const passing = new Set(ofResource.filter(isOwn).flatMap(({ ids }) => ids));
  const available = healthy.filter((id) => !taken.has(id));
  return { reused: available.filter((id) => passing.has(id)), available };
}

export class DeviceCheckpoint {
  #allocations: readonly DeviceAllocation[] = [];
  #saving = Promise.resolve();

  constructor(private readonly file: string) {}

  async open(): Promise<void> {
    const saved = await readFile(this.file, 'utf8').catch(() => '[]');
    this.#allocations = JSON.parse(saved) as DeviceAllocation[];
  }

  get all(): readonly DeviceAllocation[] {
    return this.#allocations;
  }

  find(key: AllocationKey): DeviceAllocation | undefined {
    return this.#allocations.find((each) => isSame(each, key));
  }

  /** Resolves once the allocation is on disk. Only then may the container use the devices. */
  async add(holding: DeviceAllocation): Promise<void> {
    this.#allocations = [...this.#allocations.filter((each) => !isSame(each, holding)), holding];
    await this.#save();
  }

  async forget(pod: string): Promise<void> {
    if (!this.#allocations.some((each) => each.pod === pod)) return;
    this.#allocations = this.#allocations.filter((each) => each.pod !== pod);
    await this.#save();
  }

  #save(): Promise<void> {
    const write = () => writeFileAtomic(this.file, JSON.stringify(this.#allocations), 0o600);
    return (this.#saving = this.#saving.then(write, write));
  }
}
