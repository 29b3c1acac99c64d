/** Keeps a local copy or a download from causing disk pressure, under which the agent would evict pods. */
import { stat, statfs } from 'node:fs/promises';
import { leastOf, type Signal } from '../../../node-agent/housekeeping/thresholds.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import { sleep } from '../../../runtime/process/clock.js';

export interface Space {
  readonly bytes: number;
  readonly inodes: number;
}

const POLL_MS = 200;
/** Stays free above the thresholds, for what is written between two polls. */
const MARGIN: Space = { bytes: 512 * 1024 * 1024, inodes: 20_000 };
/** For small disks. */
const MARGIN_FRACTION_MAX = 0.05;

export class SpareSpace {
  private constructor(
    private readonly directory: string,
    private readonly agent: AgentView,
    private readonly disks: readonly ('nodefs' | 'imagefs')[],
  ) {}

  static async of(directory: string, agent: AgentView): Promise<SpareSpace> {
    const { imageDirectory = directory } = await agent.runtime.info();
    const own = await stat(directory);
    const images = await stat(imageDirectory).catch(() => own);
    return new SpareSpace(directory, agent, own.dev === images.dev ? ['nodefs', 'imagefs'] : ['nodefs']);
  }

  /** Throws unless this much is free. */
  async require({ bytes, inodes }: Space): Promise<void> {
    const free = await this.free();
    const shortage = (needed: string, left: number) =>
      new Error(`a local copy needs ${needed}, but the node can spare only ${Math.max(0, Math.floor(left))}`);
    if (bytes > free.bytes) throw shortage(`${Math.ceil(bytes / 1e6)} MB`, free.bytes / 1e6);
    if (inodes > free.inodes) throw shortage(`${inodes} inodes`, free.inodes);
  }

  /** Rejects when the space runs out, or the signal aborts. */
  async watch(signal: AbortSignal): Promise<never> {
    for (;;) {
      await sleep(this.agent.clock, POLL_MS, signal);
      const { bytes, inodes } = await this.free();
      if (bytes < 0 || inodes < 0) throw new Error("the node's disk became too full for a local copy");
    }
  }

  async free(): Promise<Space> {
    const { bsize, blocks, bavail, files, ffree } = await statfs(this.directory);
    return {
      bytes: bavail * bsize - this.#reserved('available', blocks * bsize, MARGIN.bytes),
      // Btrfs has no fixed number.
      inodes: files === 0 ? Infinity : ffree - this.#reserved('inodesFree', files, MARGIN.inodes),
    };
  }

  #reserved(kind: 'available' | 'inodesFree', capacity: number, margin: number): number {
    const thresholds = this.disks.map((disk) => {
      const signal: Signal = `${disk}.${kind}`;
      return leastOf({ signal, least: this.agent.options?.evictionHard?.[signal] ?? '0' }, capacity);
    });
    return Math.max(...thresholds) + Math.min(margin, capacity * MARGIN_FRACTION_MAX);
  }
}
