/** The nodes that a run has powered off or cut off. The status of their pods shows that late, or never. */
import type { Clock } from '../runtime/process/clock.js';
import type { OutageFault } from '../schemas/chaos/faults-api.js';
import type { Pod } from '../schemas/meta/object.js';
import { parseTime } from '../schemas/meta/time.js';

export class DownNodes {
  /** By node, until when on the monotonic clock. */
  readonly #cutOff = new Map<string, number>();
  /** By node, since when by the wall clock, which the nodes share because they are on this machine. */
  readonly #poweredOff = new Map<string, number>();

  constructor(private readonly clock: Clock) {}

  /** A site that is cut off is meant to keep serving, so its pods still count. */
  add({ action, what, forMs }: OutageFault, name: string): void {
    if (action === 'power-off') this.#poweredOff.set(name, this.clock.now());
    else if (what === 'node') this.#cutOff.set(name, this.clock.monotonic() + forMs);
  }

  /** Call it when the faults were ended early. */
  reconnectAll(): void {
    this.#cutOff.clear();
  }

  /** After a power-off, a pod is down until it reports a container that has started since. */
  isDown({ spec: { nodeName = '' }, status }: Pod): boolean {
    if (this.clock.monotonic() < (this.#cutOff.get(nodeName) ?? Number.NEGATIVE_INFINITY)) return true;
    const offMs = this.#poweredOff.get(nodeName);
    if (offMs === undefined) return false;
    return !status?.containerStatuses?.some(({ state }) => parseTime(String(state?.running?.startedAt)) > offMs);
  }
}
