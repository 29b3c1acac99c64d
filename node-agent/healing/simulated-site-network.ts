/** The local network of simulated nodes in one process. */
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { HealingAgent } from '../node/lazy-healing.js';
import { type HealingPorts, SiteHealing } from './site-healing.js';
import { CONNECT_MS, type NeighborAnswer } from './site-network.js';

export class SimulatedSiteNetwork {
  /** The running agents. */
  readonly listeners = new Map<string, (asker: string) => NeighborAnswer | Promise<NeighborAnswer>>();
  /** The address that each machine holds. */
  readonly leases = new Map<string, { readonly ip: string; readonly untilMs: number }>();
  /** A firewall drops the requests for reports. */
  isPortClosed = false;

  constructor(
    private readonly clock: Clock,
    private readonly canConnect: (from: string, to: string) => boolean = () => true,
  ) {}

  holds(node: string, ip: string): boolean {
    const lease = this.leases.get(node);
    return lease?.ip === ip && lease.untilMs > this.clock.monotonic();
  }

  join(agent: HealingAgent, ports?: Pick<HealingPorts, 'store' | 'probes'>): Promise<SiteHealing> {
    const { nodeName: own, clock } = agent;
    let neighbors: readonly string[] = [];
    return SiteHealing.start(agent, {
      ...ports,
      link: {
        setNeighbors: (all) => void (neighbors = [...all.keys()]),
        listen: async (report) => void this.listeners.set(own, report),
        ask: async (node) => {
          if (!this.isPortClosed && this.canConnect(own, node)) return this.listeners.get(node)?.(own) ?? 'machine';
          await sleep(clock, CONNECT_MS);
          return 'silent';
        },
        close: () => void this.listeners.delete(own),
      },
      holder: {
        findObstacle: () => undefined,
        isAssigned: (ip) => this.holds(own, ip),
        isInUse: async (ip) => neighbors.some((node) => this.canConnect(own, node) && this.holds(node, ip)),
        hold: async (ip, untilMs) =>
          void this.leases.set(own, { ip, untilMs: this.clock.monotonic() + untilMs - clock.monotonic() }),
        release: async () => void this.leases.delete(own),
        close: () => {},
      },
    });
  }
}
