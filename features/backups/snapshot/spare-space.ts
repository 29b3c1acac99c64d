/** Keeps a local copy or a download from causing disk pressure, under which the agent would evict pods. */
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import {
  disksOf,
  type GuardedDisk,
  readRoomForCopy,
  type Space,
} from '../../../node-agent/housekeeping/room-for-copy.js';
import { sleep } from '../../../runtime/process/clock.js';

const POLL_MS = 200;

export class SpareSpace {
  private constructor(
    private readonly directory: string,
    private readonly agent: AgentView,
    private readonly disks: readonly GuardedDisk[],
  ) {}

  static async of(directory: string, agent: AgentView): Promise<SpareSpace> {
    const { imageDirectory } = await agent.runtime.info();
    return new SpareSpace(directory, agent, await disksOf(directory, imageDirectory));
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

  free(): Promise<Space> {
    return readRoomForCopy(this.directory, this.disks, this.agent.options?.evictionHard);
  }
}
