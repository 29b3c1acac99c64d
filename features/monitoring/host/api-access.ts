/** The credentials with which the Prometheus on a host reaches the API. */
import type { ServiceAccountTokens } from '../../../gateway/access/service-account-tokens.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { NotFoundError } from '../../../schemas/errors.js';
import {
  MONITORING_KEY,
  MONITORING_NAME,
  MONITORING_NAMESPACE,
} from '../../../schemas/monitoring/monitoring-settings.js';

const TOKEN_SECONDS = 3_600;

export async function issueMonitoringToken(client: ResourceClient, tokens: ServiceAccountTokens): Promise<string> {
  const account = await client.read('serviceaccounts', MONITORING_KEY);
  if (!account) throw new NotFoundError({ group: '', resource: 'serviceaccounts', name: MONITORING_NAME });
  const serviceAccount = { name: MONITORING_NAME, uid: account.object.metadata.uid };
  return tokens.issue({ namespace: MONITORING_NAMESPACE, serviceAccount, expirationSeconds: TOKEN_SECONDS }).token;
}
