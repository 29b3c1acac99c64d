/** A model of the watchdog's thread and file, around the real rules. It also plants the endless loops. */
import { Containment } from '../../../runtime/containment/containment.js';
import { IncidentRecord } from '../../../runtime/containment/incident-record.js';
import type { Incident } from '../../../runtime/containment/incidents.js';
import { Stall } from '../../../runtime/containment/stall.js';
import type { Work } from '../../../runtime/containment/work.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { Cluster } from '../cluster.js';

const LIMIT_MS = 10_000;

/** Samples a turn whose parts each take `cpuMs` between samples. */
function isStalled(parts: readonly Work[], cpuMs: number): boolean {
  const stall = new Stall(LIMIT_MS);
  return parts.some(
    (work, i) => stall.judge({ work, cpuMs: i * cpuMs, heapBytes: 0, heapLimitBytes: 1 }) === 'stalled',
  );
}

export class SimWatchdog {
  readonly incidents: Incident[] = [];
  #file: Incident[] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly loops: (work: Work) => boolean,
    private readonly count: (fault: string) => void,
  ) {}

  async start(life: SimProcess, store: SnapshotStore): Promise<Containment> {
    const { clock, world } = life;
    const random = world.random(`${life.name} watchdog`);
    const stalls = (work: Work, isRefused: boolean) => {
      if (this.loops(work)) return !isRefused && isStalled(Array(100).fill(work), 200);
      if (!random.chance(0.002)) return false;
      const fault = random.pick(['paused machine', 'busy turn']);
      this.count(fault);
      const others = Array.from({ length: 100 }, () => ({ ...work }));
      return fault === 'busy turn' ? isStalled([...others, work, work], 200) : isStalled([work, work], 60_000);
    };
    const run = <T>(work: Work, fn: () => T, isRefused = false): T => {
      if (life.isAlive && stalls(work, isRefused)) this.#restart(containment, work, clock.now());
      return fn();
    };
    // Synchronous work asks for itself whether it is set aside.
    const trackSync = <T>(work: Work, fn: () => T) => run(work, fn, Boolean(containment.refusalOf(work)));
    const containment: Containment = new Containment({ track: run, trackSync }, clock);
    const record = new IncidentRecord({ store, clock, containment, onStored: () => (this.#file = []) });
    record.add(this.#file);
    await record.refresh();
    record.follow();
    return containment;
  }

  #restart(containment: Containment, work: Work, atMs: number): void {
    const { world } = this.cluster;
    const incident: Incident = { ...containment.identify(work), cause: 'stalled', process: 'local', atMs };
    this.#file.push(incident);
    this.incidents.push(incident);
    this.count('stall');
    if (!this.loops(work)) world.broken('only a loop is an incident', work.key);
    if (this.incidents.filter(({ key }) => key === work.key).length > 2)
      world.broken('an object stalls at most twice', work.key);
    if (this.incidents.length > 6) world.broken('a namespace stalls at most six times', work.key);
    this.cluster.crash();
  }
}
