/** The tokens that a host issues for the federation's member agent and for Prometheus. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { agentEndpoint } from '../../../features/federation/membership/built-in-agent.js';
import { issueMonitoringToken } from '../../../features/monitoring/host/api-access.js';
import { startHostMonitoring } from '../../../features/monitoring/host/host-monitoring.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { AGENT_NAME, AGENT_NAMESPACE } from '../../../schemas/federation/membership.js';
import { MONITORING_NAME, MONITORING_NAMESPACE } from '../../../schemas/monitoring/monitoring-settings.js';
import type { AgingCluster, RenewalCheck } from './aging-cluster.js';
import { create } from './churn.js';

const apiOf = (cluster: AgingCluster) => ({
  url: async () => 'https://localhost',
  caPem: () => cluster.process.certificates().ca.certificatePem,
});

export async function startMemberAgent(cluster: AgingCluster): Promise<RenewalCheck> {
  await create(cluster, 'namespaces', { name: AGENT_NAMESPACE });
  const uid = await create(cluster, 'serviceaccounts', { namespace: AGENT_NAMESPACE, name: AGENT_NAME });
  const endpoint = agentEndpoint(cluster.world.nature.clock, apiOf(cluster), cluster.process.tokens, uid);
  return async () => {
    const { authorization } = await endpoint();
    await cluster.expectFreshToken("the member agent's token", authorization!.replace('Bearer ', ''));
  };
}

export async function startMonitoring(cluster: AgingCluster): Promise<RenewalCheck> {
  const [{ world }, name] = [cluster, 'monitoring'];
  const context = cluster.createContext(name);
  const metadata = { namespace: MONITORING_NAMESPACE, name: MONITORING_NAME };
  await create(cluster, 'serviceaccounts', { ...metadata });
  // With an invalid setting, the host writes the credentials but starts no server.
  await create(cluster, 'secrets', { ...metadata }, { data: { host: btoa(name), retention: btoa('invalid') } });
  // The host loads this module lazily, which must not take virtual time.
  await world.pauseFor(import('../../../features/monitoring/host/monitoring-servers.js'));
  const read: ResourceClient['read'] = (...args) => cluster.process.client.read(...args);
  const client = { read } as ResourceClient;
  const api = { ...apiOf(cluster), token: () => issueMonitoringToken(client, cluster.process.tokens) };
  startHostMonitoring({ ...context, name, bus: cluster.bus.of(world.life(name)), client, api });
  const readFile = (file: string) => readFileSync(path.join(context.dataDirectory, 'monitoring', file), 'utf8');
  return () => {
    cluster.expectDaysLeft(1_800, { "Prometheus' CA": readFile('ca.crt') });
    return cluster.expectFreshToken("Prometheus' token", readFile('token'));
  };
}
