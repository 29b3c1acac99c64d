/** Predicates on a Service's spec, shared by defaulting, validation and address allocation. */
import type { Service } from '../../meta/object.js';

export type ServiceSpec = NonNullable<Service['spec']>;
export type ServicePort = NonNullable<ServiceSpec['ports']>[number];

export const NO_ADDRESS = 'None';

/** True for headless Services too, whose address is `None`. */
export const hasAddress = ({ type }: ServiceSpec) => type !== 'ExternalName';

export const isHeadless = ({ clusterIPs }: ServiceSpec) => clusterIPs?.length === 1 && clusterIPs[0] === NO_ADDRESS;

/** Whether the Service's type uses node ports. */
export const hasNodePorts = ({ type }: ServiceSpec) => type === 'NodePort' || type === 'LoadBalancer';

export const isExternallyAccessible = (spec: ServiceSpec) =>
  hasNodePorts(spec) || (spec.type === 'ClusterIP' && (spec.externalIPs?.length ?? 0) > 0);

/** Whether the Service needs a health check node port, by which load balancers find the nodes that have endpoints. */
export const needsHealthCheck = ({ type, externalTrafficPolicy }: ServiceSpec) =>
  type === 'LoadBalancer' && externalTrafficPolicy === 'Local';
