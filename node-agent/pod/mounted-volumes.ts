/** One pod's volumes: made before its containers start, written anew when a config changes, and each minute, for tokens, labels and changes that nobody told of. */
import type { Timer } from '../../runtime/process/clock.js';
import type { Pod } from '../../schemas/meta/object.js';
import { mayHaveDriver, usedVolumes } from '../volumes/used-volumes.js';
import { hasContent } from '../volumes/volume-content.js';
import { agentLimits } from '../agent-limits.js';
import type { Chores } from './chores.js';
import type { PodRecord } from './pod-record.js';
import type { PodServices } from './pod-services.js';
import { volumeSources } from './volume-sources.js';

/** Of the chore: one thing at a time is done to the volumes. */
export const VOLUMES = 'volumes';

export class MountedVolumes {
  #next: Timer | undefined;

  constructor(
    private readonly services: PodServices,
    private readonly host: { readonly pod: Pod /** Nobody reads them any more. */; readonly stopped: boolean },
    private readonly record: PodRecord,
    private readonly chores: Chores,
  ) {}

  async prepare(): Promise<void> {
    const { pod } = this.host;
    try {
      this.record.volumePaths = await this.services.volumes.prepare(pod, volumeSources(this.services, pod));
      this.record.volumesReady = true;
    } catch (error) {
      this.services.event(pod, 'Warning', 'FailedMount', (error as Error).message);
      throw error;
    }
    if (usedVolumes(pod).some((volume) => hasContent(volume) || mayHaveDriver(volume))) this.refresh(); // Which tells when to do it again.
  }

  /** The pod's spec is another: a debugger may mount what nobody has mounted before. */
  updated(): void {
    const { record } = this;
    if (!record.volumesReady || this.host.pod.spec.ephemeralContainers === undefined) return;
    if (usedVolumes(this.host.pod).some(({ name }) => !record.volumePaths.has(name))) record.volumesReady = false;
  }

  /** Soon. What is being written may have been read before the change. */
  refresh(): void {
    this.chores.run(VOLUMES, () => this.#write());
  }

  stop(): void {
    this.#next?.cancel();
  }

  async #write(): Promise<void> {
    const { pod, stopped } = this.host;
    if (!this.record.volumesReady || stopped) return;
    this.#next?.cancel();
    let againMs: number | undefined = agentLimits.configRefreshMs; // Where it fails, the containers run on with what they have.
    try {
      againMs = await this.services.volumes.refresh(pod, volumeSources(this.services, pod));
    } finally {
      if (againMs !== undefined) this.#next = this.services.clock.after(againMs, () => this.refresh());
    }
  }
}
