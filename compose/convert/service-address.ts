/** The ports of a service's headless Service, and the Service with its stable address. */
import { portNumber } from '../../schemas/meta/names.js';
import { ALL_PORTS } from '../../schemas/stacks/service-address.js';
import type { Manifest } from './conversion.js';
import { manifestOf, nonEmpty, selectorOf, type ServiceScope } from './scope.js';

/** The most that an EndpointSlice can have. Further ports are reachable too. */
const LISTED_PORTS_MAX = 100;

interface ListedPort {
  readonly name: string;
  readonly port: number;
  readonly protocol: string;
}

/** Returns the container ports of `ports` and `expose`, which an Ingress or `kubectl port-forward` needs. */
export function listedPortsOf({ service: { ports = [], expose = [] } }: ServiceScope): ListedPort[] | undefined {
  const listed = new Map<string, ListedPort>();
  for (const text of [...ports.map(({ target, protocol }) => `${target}/${protocol}`), ...expose]) {
    const [, first = '0', last = first, protocol = 'tcp'] =
      /^(\d{1,5})(?:-(\d{1,5}))?(?:\/(tcp|udp|sctp))?$/.exec(text.toLowerCase()) ?? [];
    for (let port = Number(first); port <= Number(last) && listed.size < LISTED_PORTS_MAX; port++) {
      if (portNumber(port).length > 0) break;
      const name = `${protocol}-${port}`;
      listed.set(name, { name, port, protocol: protocol.toUpperCase() });
    }
  }
  return nonEmpty([...listed.values()]);
}

/** See schemas/stacks/service-address.ts. Returns undefined for a service whose names resolve to its pods. */
export function addressServiceOf(scope: ServiceScope): Manifest | undefined {
  const { service, mode, notices, names, at } = scope;
  const { endpoint_mode: endpointMode = 'vip' } = service.deploy ?? {};
  if (endpointMode === 'dnsrr' || mode.mustComplete) return undefined;
  if (endpointMode !== 'vip') notices.warn('endpoint-mode', at('deploy', 'endpoint_mode'));
  // The API requires a port.
  const spec = { publishNotReadyAddresses: true, selector: selectorOf(scope), ports: [{ name: 'all', port: 1 }] };
  const name = names.take(`${scope.objectName}-address`);
  return manifestOf(scope, 'Service', name, { spec }, { annotations: { [ALL_PORTS]: 'true' } });
}
