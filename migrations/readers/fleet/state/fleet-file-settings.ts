/** A cluster that 0.1.0 created has no `settings.json`. Its only setting outside the audit files is in the fleet file. */
import { type Fleet, localControlPlaneNode } from '../../../../schemas/fleet/machines.js';
import type { FleetSettings } from '../../../../schemas/fleet/settings.js';

export function readFleetFileSettings(fleet: Fleet): FleetSettings {
  const mode = localControlPlaneNode(fleet) && fleet.authorizationMode;
  return { revision: 0, flags: mode ? { '--authorization-mode': [mode] } : {}, files: {} };
}
