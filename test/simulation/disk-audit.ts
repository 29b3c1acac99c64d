/**
 * Checks evictions for disk pressure. A pod within its request is never evicted while another exceeds its own, and no
 * pod is evicted while there is space.
 */
import type { PodWorker } from '../../node-agent/pod/pod-worker.js';
import type { Pod } from '../../schemas/meta/object.js';
import { diskBytes, GIB, type SimDisk } from './sim-disk.js';
import type { World } from '../../simulator/world/world.js';

/** The eviction threshold: pods may be evicted when less than this fraction of the disk is free. */
const LEAST = 0.15;

export class DiskAudit {
  /** The agent's last request went unanswered, so it spares the pods whose pause would free too little. */
  isOffline = false;
  readonly #heard = new WeakSet<PodWorker>();

  constructor(
    private readonly world: World,
    private readonly disk: SimDisk,
    private readonly onEvicted: (pod: string) => void,
  ) {}

  /** Returns the same workers, with their `pause` calls intercepted. Every eviction begins with one. */
  hear(actors: Iterable<PodWorker>): readonly PodWorker[] {
    const all = [...actors];
    for (const actor of all.filter((one) => !this.#heard.has(one))) {
      this.#heard.add(actor);
      const pause = actor.pause.bind(actor);
      actor.pause = (message, graceSeconds) => {
        if (message.startsWith('The node was low on resource: ephemeral-storage')) this.#judge(actor.pod, all);
        return pause(message, graceSeconds);
      };
    }
    return all;
  }

  #judge(evicted: Pod, actors: readonly PodWorker[]): void {
    const { name, uid } = evicted.metadata;
    this.onEvicted(name);
    const { available } = this.disk.room;
    if (available > LEAST * diskBytes)
      this.world.broken(
        'no pod is evicted while there is enough space',
        `${name} is evicted although ${available} bytes are free`,
      );
    const { uses } = this.disk;
    const exceeds = (pod: Pod) => (uses.get(pod.metadata.uid) ?? 0) > requestOf(pod);
    // A pod that awaits a restart still has its directories, but a pod without a container may also have finished.
    const other = actors.find((one) => one.uid !== uid && this.disk.hasRunning(one.uid) && exceeds(one.pod));
    if (other && !exceeds(evicted) && !this.isOffline)
      this.world.broken(
        'pods that exceed their request are evicted first',
        `${name} is evicted for its ${uses.get(uid)} bytes, but ${other.pod.metadata.name} stays`,
      );
  }
}

/** Parses the request as this simulation's users write it, in whole GiB. */
function requestOf({ spec }: Pod): number {
  const asked = spec.containers.map(({ resources }) => String(resources?.requests?.['ephemeral-storage'] ?? '0'));
  return asked.reduce((sum, text) => sum + Number.parseInt(text, 10) * GIB, 0);
}
