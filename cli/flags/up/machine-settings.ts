/** The settings that `machine.json`, the record of the node's container and the layout keep, as flags. */
import path from 'node:path';
import { DEFAULT_DASHBOARD_PORT } from '../../../features/dashboard/listeners/loopback-ports.js';
import { joinHostPort } from '../../../schemas/addresses/listen-address.js';
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { DEFAULT_API_HOST, DEFAULT_API_PORT } from '../../../server/api/api-ports.js';
import { readLayout, stayingNodes } from '../../../server/distributed/layout.js';
import { readContainerRecord } from '../../../server/node/container/container-record.js';
import { machineFiles, type PersistedMachine, readPersistedMachine } from '../../../server/node/persisted-machine.js';

/** The fields whose removal resets a flag to its default. */
export const MACHINE_FIELDS: Readonly<Record<string, readonly (keyof PersistedMachine)[]>> = {
  '--api': ['apiHost', 'apiPort'],
  '--authorization-mode': ['authorizationMode'],
  '--dashboard-port': ['dashboardPort'],
  '--log-archive-size': ['logArchiveSize'],
  '--log-retention': ['logRetention'],
  '--node-shapes': ['isShaped'],
  '--nodes': ['nodes', 'isShaped'],
};

/** Omits the usual ports, and a single node. */
export function readMachineSettings(dataDirectory: string): SettingFlags {
  const machine = readPersistedMachine(dataDirectory) ?? {};
  const layout = readLayout(dataDirectory);
  const { apiHost = DEFAULT_API_HOST, apiPort = DEFAULT_API_PORT, dashboardPort } = machine;
  const nodes = layout ? stayingNodes(layout).length : (machine.nodes ?? 1);
  const isUsualApi = apiHost === DEFAULT_API_HOST && apiPort === DEFAULT_API_PORT;
  const values = {
    '--api': isUsualApi ? undefined : joinHostPort(apiHost, apiPort),
    '--authorization-mode': machine.authorizationMode,
    '--dashboard-port': dashboardPort === DEFAULT_DASHBOARD_PORT ? undefined : dashboardPort,
    '--hosts': layout?.hosts.length,
    '--log-archive-size': machine.logArchiveSize,
    '--log-retention': machine.logRetention,
    '--runtime': machine.runtime,
    '--node-container': readContainerRecord(dataDirectory) && 'on',
    '--nodes': nodes > 1 ? nodes : undefined,
    '--node-shapes': machine.isShaped ? path.join(dataDirectory, machineFiles[1]) : undefined,
  };
  const present = Object.entries(values).filter(([, value]) => value !== undefined);
  return Object.fromEntries(present.map(([flag, value]) => [flag, [String(value)]]));
}
