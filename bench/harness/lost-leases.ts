/** Asks the hosts of a benchmark's cluster how often they have lost their leases. */
import { Operator } from '../../server/admin/operator.js';
import type { ClusterProcesses } from '../../test/harness/cluster/cluster-processes.js';

const TIMEOUT_MS = 60_000;

/** Rejects if a host does not respond. */
export async function countLostLeases({ nats, hosts }: ClusterProcesses): Promise<number> {
  const operator = await Operator.connect({ bus: nats.url, cluster: 'troupe' });
  try {
    const { reports } = await operator.hosts(TIMEOUT_MS);
    if (reports.length < hosts.length) throw new Error(`only ${reports.length} of ${hosts.length} hosts respond`);
    return reports.reduce((sum, { leasesLost }) => sum + leasesLost, 0);
  } finally {
    await operator.close();
  }
}
