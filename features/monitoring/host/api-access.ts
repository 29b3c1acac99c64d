/** The address and the credentials with which the Prometheus on a host reaches the API. */
import type { ServiceAccountTokens } from '../../../gateway/access/service-account-tokens.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { joinHostPort } from '../../../schemas/addresses/listen-address.js';
import { NotFoundError } from '../../../schemas/errors.js';
import { readyEndpointsOf } from '../../../schemas/kinds/core/api-service-objects.js';
import {
  MONITORING_KEY,
  MONITORING_NAME,
  MONITORING_NAMESPACE,
} from '../../../schemas/monitoring/monitoring-settings.js';
import { addressForPods } from '../../../server/process/machine-address.js';

const TOKEN_SECONDS = 3_600;

export async function issueMonitoringToken(client: ResourceClient, tokens: ServiceAccountTokens): Promise<string> {
  const account = await client.read('serviceaccounts', MONITORING_KEY);
  if (!account) throw new NotFoundError({ group: '', resource: 'serviceaccounts', name: MONITORING_NAME });
  const serviceAccount = { name: MONITORING_NAME, uid: account.object.metadata.uid };
  return tokens.issue({ namespace: MONITORING_NAMESPACE, serviceAccount, expirationSeconds: TOKEN_SECONDS }).token;
}

/** Prefers a gateway on this machine. One that is not listed as ready listens only on the loopback address. */
export async function findApiUrl(client: ResourceClient): Promise<string> {
  const slice = (await client.read('endpointslices.discovery.k8s.io', 'default/kubernetes'))?.object;
  const { addresses } = readyEndpointsOf(slice);
  const port = (slice as { ports?: readonly { port?: number }[] } | undefined)?.ports?.[0]?.port;
  if (port === undefined) throw new Error('no gateway has published its address yet');
  const own = addressForPods();
  return `https://${joinHostPort(addresses.find((address) => address === own) ?? addresses[0] ?? '127.0.0.1', port)}`;
}
