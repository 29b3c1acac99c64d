/** Works out where a test pod's connection was stopped, and what the user can do about it. */
import { networkInterfaces } from 'node:os';
import type { DataPathCheck } from '../../../networking/services/data-path.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { containsIp, parseIp, parseIpRange } from '../../../schemas/go/ip-address.js';
import type { ProbeLink } from '../pod-links.js';
import { probeEndpoints } from '../probe-endpoints.js';
import type { TestedNetwork } from './tested-network.js';

type Explanation = Pick<DataPathCheck, 'cause' | 'fix'>;
type Destination = Pick<Frontend, 'address' | 'port' | 'protocol'>;

const isOwnAddress = (address: string): boolean =>
  Object.values(networkInterfaces()).some((list) => list?.some((own) => own.address === address));

/** `frontend` is the Service at the destination, if there is one. Never rejects. */
export async function explainFailure(
  network: TestedNetwork,
  client: ProbeLink,
  to: Destination,
  frontend: Frontend | undefined,
): Promise<Explanation> {
  void client;
  const endpoint = frontend?.ends[0] ?? to;
  const isOnNode =
    isOwnAddress(endpoint.address) || containsIp(parseIpRange(network.pods)!, parseIp(endpoint.address)!);
  if (frontend && !isOnNode && (await probeEndpoints([frontend])).every(({ outcome }) => outcome !== 'answers'))
    return {
      cause: `this machine cannot reach the endpoint ${endpoint.address}:${endpoint.port} either`,
      fix: `on ${endpoint.address}, check that the API runs and that the firewall allows TCP port ${endpoint.port}`,
    };
  return {};
}
