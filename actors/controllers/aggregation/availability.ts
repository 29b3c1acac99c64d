/** Derives an aggregated API's availability from its Service, with kube-aggregator's reasons and messages. Pure. */
import type { RemoteApi } from '../../../runtime/aggregation/remote-api.js';
import type { Service } from '../../../schemas/meta/object.js';
import type { Endpoint, SlicePort } from '../networking/endpoints/slice-view.js';

/** The condition `Available`. */
export interface Availability {
  readonly type: 'Available';
  readonly status: 'True' | 'False';
  readonly reason: string;
  readonly message: string;
}

/** The fields of an EndpointSlice that show whether an endpoint accepts connections. */
export interface Reachable {
  readonly ports: readonly SlicePort[];
  readonly endpoints: readonly Endpoint[];
}

const condition = (status: Availability['status'], reason: string, message: string): Availability => {
  return { type: 'Available', status, reason, message };
};

export const LOCAL = condition('True', 'Local', 'Local APIServices are always available');
export const PASSED = condition('True', 'Passed', 'all checks passed');
export const failedDiscovery = (message: string): Availability => condition('False', 'FailedDiscoveryCheck', message);

const hasEndpoint = (portName: string, { ports, endpoints }: Reachable): boolean =>
  endpoints.some(({ conditions }) => conditions?.ready !== false) &&
  ports.some(({ name = '', port }) => name === portName && port !== undefined);

/** Returns the failed condition, or undefined if only a probe of the server can decide. */
export function checkReachability(
  { service: { namespace, name, port } }: RemoteApi,
  service: Service | undefined,
  slices: readonly Reachable[],
): Availability | undefined {
  const called = `service/${name} in ${JSON.stringify(namespace)}`;
  if (!service) return condition('False', 'ServiceNotFound', `${called} is not present`);
  if ((service.spec?.type ?? 'ClusterIP') !== 'ClusterIP') return undefined;
  const served = service.spec?.ports?.find((servicePort) => servicePort.port === port);
  if (!served) return condition('False', 'ServicePortError', `${called} is not listening on port ${port}`);
  if (slices.length === 0) return condition('False', 'EndpointsNotFound', `cannot find endpointslices for ${called}`);
  const portName = served.name ?? '';
  if (slices.some((slice) => hasEndpoint(portName, slice))) return undefined;
  const what = `endpointslices for ${called} have no addresses with port name ${JSON.stringify(portName)}`;
  return condition('False', 'MissingEndpoints', what);
}
