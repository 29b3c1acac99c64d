/** Resolves a Service's target ports for a pod. A named port may differ between pods. */
import type { Service } from '../../../../schemas/meta/object.js';
import type { PodAddress } from '../../workloads/pod-address.js';

type ServicePort = NonNullable<NonNullable<Service['spec']>['ports']>[number];

/** A port as it appears in Endpoints and EndpointSlices. */
export interface TargetPort {
  readonly name: string;
  readonly protocol: 'TCP' | 'UDP' | 'SCTP';
  readonly port: number;
  readonly appProtocol?: string;
}

function numberOf({ targetPort, port, protocol }: ServicePort, address: PodAddress): number | undefined {
  if (typeof targetPort !== 'string') return targetPort || port;
  return address.ports.find((named) => named.name === targetPort && named.protocol === (protocol ?? 'TCP'))?.port;
}

/** Omits named ports that the pod does not have. */
export function targetPorts({ spec }: Service, address: PodAddress): readonly TargetPort[] {
  return (spec?.ports ?? []).flatMap((servicePort) => {
    const port = numberOf(servicePort, address);
    const { name = '', protocol = 'TCP', appProtocol } = servicePort;
    return port === undefined ? [] : [{ name, protocol, port, ...(appProtocol && { appProtocol }) }];
  });
}

/** Returns a key that does not depend on the order of the ports. */
export function portsKey(ports: readonly Partial<TargetPort>[]): string {
  return ports
    .map(({ name = '', protocol, port, appProtocol }) => JSON.stringify([name, protocol, port, appProtocol]))
    .toSorted()
    .join();
}
