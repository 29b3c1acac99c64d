/** The ports of a new fleet. */
import type { FleetPorts } from './machines.js';

/** These differ from the default ports of Debian's services, which may run on the same machine. */
export const fleetPorts: FleetPorts = {
  api: 6443,
  join: 16443,
  nats: 14222,
  natsRoutes: 14248,
  redis: 16379,
  keeper: 12379,
};

export const STORE_PORT = 16380;

const { api: _, ...others } = fleetPorts;
/** All but the API's, which the user can choose. */
export const FIXED_PORTS = [...Object.values(others), others.keeper + 1, STORE_PORT, STORE_PORT + 1];
