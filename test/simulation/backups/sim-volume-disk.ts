/** A node's built-in volumes. The content of each is one number, which every write replaces with a new one. */
import type { TransferDisk } from '../../../features/backups/node/transfer-steps.js';
import type { AgentView } from '../../../node-agent/node/agent-features.js';
import { HOLD } from '../../../node-agent/volumes/directory-names.js';
import { VolumeError, type VolumeSources } from '../../../node-agent/volumes/pod-volumes.js';
import { SimulatedVolumes } from '../../../node-agent/volumes/simulated-volumes.js';
import type { VolumeDirectory } from '../../../schemas/messages/node-link.js';
import type { Pod } from '../../../schemas/meta/object.js';

export interface Content {
  value: number;
}

export class SimVolumeDisk extends SimulatedVolumes {
  /** Without the trash, which may be emptied at any time. */
  readonly entries = new Map<string, string | Content>();
  /** By pod and volume. Like a bind mount, each follows its directory when that is renamed. */
  readonly mounts = new Map<string, Map<string, Content>>();

  override async createDirectory({ volume }: VolumeDirectory): Promise<string> {
    if (!this.entries.has(volume)) this.entries.set(volume, { value: 0 });
    return `/volumes/${volume}`;
  }

  override async prepare(pod: Pod, sources: VolumeSources): Promise<ReadonlyMap<string, string>> {
    for (const { persistentVolumeClaim } of pod.spec.volumes ?? []) {
      if (!persistentVolumeClaim) continue;
      const volume = (await sources.volume(persistentVolumeClaim.claimName))?.metadata.name ?? '';
      if (this.entries.has(HOLD + volume) || !this.entries.has(volume)) throw new VolumeError('held or missing');
      const mounted = this.mounts.get(pod.metadata.uid) ?? new Map();
      this.mounts.set(pod.metadata.uid, mounted.set(volume, this.entries.get(volume)));
    }
    return super.prepare(pod, sources);
  }

  override async remove(podUid: string): Promise<void> {
    this.mounts.delete(podUid);
    await super.remove(podUid);
  }

  /** `change` performs each change, and may kill the agent before or after it. */
  forTransfers(agent: AgentView, change: (effect: () => unknown) => Promise<void>): TransferDisk {
    const { entries } = this;
    return {
      pathOf: (name) => `/volumes/${name}`,
      nameOf: ({ volume }) => volume,
      exists: (name) => entries.has(name),
      read: (name) => entries.get(name) as string | undefined,
      write: (name, text) => change(() => entries.set(name, text)),
      rename: (from, to) => change(() => entries.set(to, entries.get(from)!).delete(from)),
      remove: (name) => change(() => entries.delete(name)),
      trash: (name) => change(() => entries.delete(name)),
      usersOf: async (volume) => [...this.mounts].filter(([, mounted]) => mounted.has(volume)).map(([uid]) => uid),
      wake: () => {
        for (const worker of agent.pods()) worker.configChanged();
      },
    };
  }
}
