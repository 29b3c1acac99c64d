/** An operator's connection to a cluster. It queries the processes over NATS without becoming a member. */
import { connectNatsBus, type NatsBus } from '../../bus/nats-bus.js';
import { adminSubject } from '../../bus/subjects.js';
import { AdminRequests } from '../../runtime/admin/admin-requests.js';
import { ClusterFaults } from '../../runtime/admin/cluster-faults.js';
import { operatorChannel } from '../../runtime/admin/fault-channel.js';
import { HostQueries } from '../../runtime/admin/host-queries.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import type { HostsSnapshot } from '../../schemas/chaos/actors-api.js';
import type { ClusterFault, FaultResult, FaultStatus } from '../../schemas/chaos/faults-api.js';
import type { OwnedActorReport } from '../../schemas/messages/admin.js';
import { busSettings, type ClusterOptions } from '../cluster/settings.js';

export class Operator {
  readonly #queries: HostQueries;
  readonly #faults: ClusterFaults;

  private constructor(
    private readonly bus: NatsBus,
    readonly cluster: string,
  ) {
    const requests = new AdminRequests(bus, new SystemRandom());
    const noHost = `no host of cluster ${cluster} responds on this NATS server: check --bus and --cluster`;
    this.#queries = new HostQueries(requests, new SystemClock(), adminSubject, noHost);
    this.#faults = new ClusterFaults(this.#queries, operatorChannel(requests, cluster));
  }

  /** Throws a one-line error if the settings are invalid or NATS is unusable. */
  static async connect(options: Omit<ClusterOptions, 'store'>): Promise<Operator> {
    const { cluster, name = 'admin' } = options;
    const ports = { clock: new SystemClock(), random: new SystemRandom(), turn: new SystemTurn() };
    const identity = { role: 'operator', name } as const;
    return new Operator(await connectNatsBus({ ...busSettings(options), ...ports, cluster, identity }), cluster);
  }

  hosts(budgetMs?: number): Promise<HostsSnapshot> {
    return this.#queries.hosts(budgetMs);
  }

  actor(address: string): Promise<OwnedActorReport> {
    return this.#queries.actor(address);
  }

  inject(fault: ClusterFault, random: { next(): number }): Promise<FaultResult> {
    return this.#faults.inject(fault, random);
  }

  status(): Promise<FaultStatus> {
    return this.#faults.status();
  }

  clear(): Promise<readonly string[]> {
    return this.#faults.clear();
  }

  close(): Promise<void> {
    return this.bus.close();
  }
}
