/** The addresses, as `HOST:PORT`, at which machines reach the join servers of the control-plane nodes. Pure. */
import type { Fleet } from '../../schemas/fleet/machines.js';
import { hostIn } from './url-host.js';

type ControlPlane = Pick<Fleet, 'controlMachines' | 'ports' | 'tunnel'>;

/** Empty unless `troupe machines expose` was run. Several nodes may share one address. */
export const publicAddresses = ({ controlMachines }: ControlPlane): readonly string[] => [
  ...new Set(
    controlMachines.flatMap(({ address, publicEndpoint: endpoint }) =>
      endpoint ? (endpoint.address ?? `${hostIn(address)}:${endpoint.port}`) : [],
    ),
  ),
];

/** The addresses that the machine with this fleet file uses. */
export const joinAddresses = (fleet: ControlPlane): readonly string[] =>
  fleet.tunnel === 'public'
    ? publicAddresses(fleet)
    : fleet.controlMachines.map(({ address }) => `${hostIn(address)}:${fleet.ports.join}`);
