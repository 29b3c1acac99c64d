/** Inspects hosts and injects faults through the API, with the kubeconfig's permissions. */
import { ClusterClient, type ConnectOptions } from '../../client/cluster-client.js';
import type { HostsSnapshot } from '../../schemas/chaos/actors-api.js';
import {
  type ClearedFaults,
  type ClusterFault,
  type FaultResult,
  type FaultStatus,
  toFaultRequest,
} from '../../schemas/chaos/faults-api.js';
import type { OwnedActorReport } from '../../schemas/messages/admin.js';
import { explainOldServer } from '../../client/old-server.js';
import type { ClusterAdmin } from './cluster-admin.js';

const faultsPath = '/troupe/v1/faults';
const explainActors = explainOldServer('actors without --bus');
const explainChaos = explainOldServer('chaos without --bus');

export class ApiAdmin implements ClusterAdmin {
  readonly cluster: string;

  private constructor(private readonly client: ClusterClient) {
    this.cluster = client.config.cluster.name;
  }

  static async connect(options: ConnectOptions): Promise<ApiAdmin> {
    return new ApiAdmin(await ClusterClient.connect(options, { retry: 'throttled' }));
  }

  hosts(): Promise<HostsSnapshot> {
    return this.client.get<HostsSnapshot>('/troupe/v1/hosts').catch(explainActors);
  }

  actor(address: string): Promise<OwnedActorReport> {
    return this.client.get<OwnedActorReport>('/troupe/v1/actors', { address }).catch(explainActors);
  }

  inject(fault: ClusterFault, random: { next(): number }): Promise<FaultResult> {
    const body = toFaultRequest(fault, random.next());
    return this.client.json<FaultResult>('POST', faultsPath, { body }).catch(explainChaos);
  }

  status(): Promise<FaultStatus> {
    return this.client.get<FaultStatus>(faultsPath).catch(explainChaos);
  }

  async clear(): Promise<readonly string[]> {
    return (await this.client.json<ClearedFaults>('DELETE', faultsPath).catch(explainChaos)).messages;
  }

  async close(): Promise<void> {
    this.client.close();
  }
}
