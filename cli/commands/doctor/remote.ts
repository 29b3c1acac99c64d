/** The checks of `troupe doctor` that need only the API, and so work from any machine. */
import { ClusterClient, type ConnectOptions, ServerError } from '../../../client/cluster-client.js';
import { type Finding, ok, warn } from '../../../schemas/findings/finding.js';
import type { FindingList } from '../../../schemas/findings/finding-list.js';
import type { MachineList } from '../../../schemas/fleet/machine-summary.js';
import { CONTROL_PLANE_NODES_MAX } from '../../../schemas/fleet/machines.js';
import { toleranceFinding } from './availability.js';
import { dataPathFindings } from './data-path.js';
import { problemFindings } from './problems.js';
import { backupFindings } from './backups.js';

/** Throws one line if the API is unreachable. */
export async function remoteFindings(
  options: ConnectOptions & { readonly node?: string },
  isDataPathOnly: boolean,
): Promise<Finding[]> {
  const client = await ClusterClient.connect(options, { retry: 'throttled' });
  try {
    const settings = isDataPathOnly ? [] : [...(await securityFindings(client)), ...(await backupFindings(client))];
    const availability = isDataPathOnly ? [] : await availabilityFindings(client);
    const dataPath = await dataPathFindings(client, options.node);
    return [
      ...settings,
      ...availability,
      ...(dataPath.length > 0 ? dataPath : [ok('data path', 'simulated nodes carry no traffic')]),
      ...(isDataPathOnly ? [] : await problemFindings(client)),
    ];
  } finally {
    client.close();
  }
}

async function securityFindings(client: ClusterClient): Promise<readonly Finding[]> {
  try {
    return (await client.get<FindingList>('/troupe/v1/findings')).findings;
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    return [warn('security settings', `not checked: ${error.message}`, 'run this on a control-plane node')];
  }
}

/** Empty unless the cluster has three voting nodes, publishes their verdicts, and lets the user list machines. */
async function availabilityFindings(client: ClusterClient): Promise<readonly Finding[]> {
  try {
    const { machines } = await client.get<MachineList>('/troupe/v1/machines');
    const voters = machines.flatMap(({ name, role, loss }) =>
      role === 'control' && loss ? [[name, loss] as const] : [],
    );
    return voters.length === CONTROL_PLANE_NODES_MAX ? [toleranceFinding(Object.fromEntries(voters))] : [];
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    return [];
  }
}
