/** Collects the servers whose ports a node's agent keeps from Services, Gateways and pods. */
import { ReservedPorts } from '../../networking/services/reserved-ports.js';
import { PUBLIC_PORT_VARIABLE } from '../../schemas/fleet/public-endpoint.js';
import type { MachineDependencies } from './machine.js';

export function reservedPortsOf({
  controlPlaneEndpoints = [],
  kubeletPort,
}: Pick<MachineDependencies, 'controlPlaneEndpoints' | 'kubeletPort'>): ReservedPorts {
  const onAllAddresses = [kubeletPort, Number(process.env[PUBLIC_PORT_VARIABLE])];
  const own = onAllAddresses.flatMap((port) => (port ? { host: '0.0.0.0', port } : []));
  return new ReservedPorts([...controlPlaneEndpoints, ...own]);
}
