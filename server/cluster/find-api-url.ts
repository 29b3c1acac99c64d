/** The address at which a host reaches the API. */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { joinHostPort } from '../../schemas/addresses/listen-address.js';
import { readyEndpointsOf } from '../../schemas/kinds/core/api-service-objects.js';
import { addressForPods } from '../process/machine-address.js';

/** Prefers a gateway on this machine. One that is not listed as ready listens only on the loopback address. */
export async function findApiUrl(client: ResourceClient): Promise<string> {
  const slice = (await client.read('endpointslices.discovery.k8s.io', 'default/kubernetes'))?.object;
  const { addresses } = readyEndpointsOf(slice);
  const port = (slice as { ports?: readonly { port?: number }[] } | undefined)?.ports?.[0]?.port;
  if (port === undefined) throw new Error('no gateway has published its address yet');
  const own = addressForPods();
  return `https://${joinHostPort(addresses.find((address) => address === own) ?? addresses[0] ?? '127.0.0.1', port)}`;
}
