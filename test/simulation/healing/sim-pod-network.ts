/** What the probes of simulated machines meet on their way. Machine N has the pod CIDR 10.65.N.0/24. */
import {
  CONNECT_MS,
  type PodAnswer,
  type TcpProbes,
  type TcpTarget,
} from '../../../node-agent/healing/site-network.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import type { ShopMachine } from './shop-machine.js';

const ROUND_TRIP_MS = 1;

export class SimPodNetwork {
  /** Whether a connection from one machine to another gets through. */
  connects = (_from: string, _to: string): boolean => true;
  /** A firewall drops what is sent to this port. */
  closedPort: number | undefined;
  /** NetworkPolicies drop other machines' connections to all pods. */
  arePodsIsolated = false;
  /** The pods' servers keep a connection open that their client has closed. */
  arePodsTaciturn = false;
  /** The machine that forwards no packets to its pod range. */
  notForwarding: string | undefined;
  /** The probes that each machine has sent. */
  readonly sent = new Map<string, number>();

  constructor(private readonly machines: () => readonly ShopMachine[]) {}

  probesOf(from: string, clock: Clock): TcpProbes {
    const send = async (target: TcpTarget): Promise<PodAnswer> => {
      this.sent.set(from, (this.sent.get(from) ?? 0) + 1);
      const answer = this.#answerOf(from, target);
      // The kernel repeats an unanswered SYN once within the probe's time.
      if (answer !== 'silent') await sleep(clock, ROUND_TRIP_MS);
      else await sleep(clock, CONNECT_MS / 2);
      const last = answer === 'silent' ? this.#answerOf(from, target) : answer;
      if (last === 'silent') await sleep(clock, CONNECT_MS / 2);
      return last;
    };
    return {
      reaches: async (target) => (await send(target)) !== 'silent',
      probePod: async (target) => {
        const answer = await send(target);
        if (answer === 'hangs') await sleep(clock, CONNECT_MS);
        return answer;
      },
    };
  }

  #answerOf(from: string, { address, port }: TcpTarget): PodAnswer {
    const to = this.machines()[Number(address.split('.')[2]) - 1]!;
    const isLocal = from === to.name;
    if (!to.hasRules || port === this.closedPort || !(isLocal || this.connects(from, to.name))) return 'silent';
    if (to.name === this.notForwarding && !isLocal && !address.endsWith('.1')) return 'silent';
    if (![...to.running.values()].some((pod) => pod.address === address)) return 'refuses';
    if (this.arePodsIsolated && !isLocal) return 'silent';
    return to.isFrozen || this.arePodsTaciturn ? 'hangs' : 'answers';
  }
}
