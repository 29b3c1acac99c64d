/** Starts and stops this node's spares by what their primaries' nodes report. It needs no control plane. */
import type { Clock } from '../../runtime/process/clock.js';
import type { PodReport } from '../../schemas/sites/neighbors.js';
import type { PodStandby } from '../pod/pod-standby.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { Neighbor } from './neighbor.js';
import type { Successor } from './successors.js';

/** Longer than the reboot of a small switch, or a replugged cable. */
const START_AFTER_MS = 24_000;
/** Longer than a restart of a container engine. Docker has by then spent 10 s on stopping its containers. */
const NO_RUNTIME_WAIT_MS = 12_000;
/** After a power cut, a site's machines boot at different speeds. */
const BOOT_WAIT_MS = 120_000;
/** Longer than an upgrade with its rollback. By then, a primary that cannot be probed may have stopped. */
const AGENT_WAIT_MS = 600_000;
const STOP_AFTER_MS = 60_000;
/** Neighbors stop sending connections to the spare in this time. */
const DRAIN_MS = 6_000;

export class SpareStarter {
  /** By UID, the spares that run only for this node's own clients, and the nodes of their ready successors. */
  readonly superseded = new Map<string, string>();
  /** The last reported state of each spare's primary, and when it began. */
  readonly #seen = new WeakMap<
    PodStandby,
    { readonly state: PodReport['state'] | undefined; readonly sinceMs: number }
  >();

  /** `started` has the UIDs of the started spares, which the caller saves for the next boot. */
  constructor(
    private readonly clock: Clock,
    readonly started: Set<string>,
  ) {}

  update(
    pods: Iterable<PodWorker>,
    neighbors: ReadonlyMap<string, Neighbor>,
    successors: ReadonlyMap<string, Successor>,
  ): void {
    this.superseded.clear();
    for (const { uid, standby, terminating } of pods) {
      if (!standby || terminating) continue;
      const neighbor = neighbors.get(standby.primary.node);
      const { uid: primaryUid, isListed } = successors.get(uid) ?? { uid: standby.primary.uid, isListed: true };
      const [upMs, downMs] = this.#observe(standby, neighbor, primaryUid);
      const readyMs = isListed ? upMs : 0;
      const isNeeded = isGone(neighbor, primaryUid) || downMs >= waitMsFor(neighbor);
      const wasStarted = standby.isStarted || this.started.has(uid);
      if (isNeeded || (wasStarted && readyMs < STOP_AFTER_MS + DRAIN_MS)) {
        this.started.add(uid);
        if (!isListed && upMs >= STOP_AFTER_MS) this.superseded.set(uid, standby.primary.node);
        standby.start(neighbor?.state === 'lost' ? 'PrimaryNodeLost' : 'PrimaryNotReady', readyMs >= STOP_AFTER_MS);
      } else {
        this.started.delete(uid);
        standby.stop();
      }
    }
  }

  /** Returns for how long the primary has been ready, and for how long down. */
  #observe(standby: PodStandby, neighbor: Neighbor | undefined, primaryUid: string): [readyMs: number, downMs: number] {
    const nowMs = this.clock.monotonic();
    const state = neighbor?.report?.pods.find(({ uid }) => uid === primaryUid)?.state;
    const before = this.#seen.get(standby);
    const sinceMs = before && before.state === state ? before.sinceMs : nowMs;
    this.#seen.set(standby, { state, sinceMs });
    const isFresh = neighbor?.unreportedMs === 0;
    return [isFresh && state === 'ready' ? nowMs - sinceMs : 0, state === 'down' ? nowMs - sinceMs : 0];
  }
}

const waitMsFor = (neighbor: Neighbor | undefined): number =>
  neighbor?.hasNoRuntime ? NO_RUNTIME_WAIT_MS : START_AFTER_MS;

function isGone(neighbor: Neighbor | undefined, primaryUid: string): boolean {
  if (!neighbor || neighbor.state === 'unreached') return false;
  const waitMs = neighbor.wasSeen ? waitMsFor(neighbor) : BOOT_WAIT_MS;
  return neighbor.silentMs >= waitMs || (neighbor.unreportedMs >= AGENT_WAIT_MS && !answers(neighbor, primaryUid));
}

function answers({ report, pods }: Neighbor, podUid: string): boolean {
  const addresses = report?.pods.find(({ uid }) => uid === podUid)?.addresses ?? [];
  return pods.withAnswer('answers').some((address) => addresses.includes(address));
}
