/** Keeps the Nodes' annotations equal to the active faults, so that problems name them. The API may be away meanwhile. */
import { waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { NodeObjects } from './node-objects.js';
import type { PartFaults } from './part-faults.js';

const RETRY_MS = 1_000;

export class OutageMarks {
  #isStale = false;
  #isWriting = false;
  #isStopped = false;

  constructor(
    private readonly faults: Pick<PartFaults, 'outages'>,
    private readonly objects: Pick<NodeObjects, 'markOutages'>,
    private readonly clock: Clock,
  ) {}

  update(): void {
    this.#isStale = true;
    if (!this.#isWriting) void this.#write();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #write(): Promise<void> {
    this.#isWriting = true;
    const retry = { deadlineMs: Infinity, intervalMs: RETRY_MS, tolerates: () => true, clock: this.clock };
    while (this.#isStale)
      await waitFor(retry, async () => {
        this.#isStale = false;
        if (!this.#isStopped) await this.objects.markOutages(this.faults.outages);
      });
    this.#isWriting = false;
  }
}
