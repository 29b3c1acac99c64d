/** Client for the settings endpoint on a control-plane node's join port, which works without the API or the store. */
import { createHmac } from 'node:crypto';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { type FleetSettings, isFleetSettings } from '../../schemas/fleet/settings.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { hostIn } from '../state/url-host.js';

const timeoutMs = 5_000;

/** The settings of one control-plane node and the state of its processes. */
export interface SettingsStatus {
  readonly settings: FleetSettings;
  readonly era: number;
  /** The flags that the node's version supports. */
  readonly knownFlags: readonly string[];
  /** The processes that are not yet ready with these settings, each with its last output line. */
  readonly pending: Readonly<Record<string, string>>;
  /** The processes that have just exited, with their errors. */
  readonly failed: Readonly<Record<string, string>>;
}

/** The node runs a release without fleet settings, or has no record of the machine. */
export class SettingsNotServedError extends Error {}

/** Only control-plane nodes have the password that this is derived from. */
export const settingsCredential = (directory: FleetDirectory): string =>
  `Bearer ${createHmac('sha256', directory.secret('redisAdmin')).update('fleet settings').digest('hex')}`;

export async function fetchStatus(directory: FleetDirectory, address: string): Promise<SettingsStatus> {
  return (await call(directory, address, '/settings', settingsCredential(directory))) as SettingsStatus;
}

/** The node ignores settings that are older than its own. */
export async function pushSettings(directory: FleetDirectory, address: string, settings: FleetSettings): Promise<void> {
  await call(directory, address, '/settings', settingsCredential(directory), JSON.stringify(settings));
}

/** The settings of this machine's node agent. They contain no secret. */
export async function fetchNodeSettings(directory: FleetDirectory, address: string): Promise<FleetSettings> {
  const settings = await call(directory, address, `/settings/nodes/${directory.read().machine}`);
  if (!isFleetSettings(settings)) throw new Error(`${address} sent invalid settings`);
  return settings;
}

function call(directory: FleetDirectory, address: string, path: string, credential?: string, body?: string) {
  const url = `https://${hostIn(address)}:${directory.read().ports.join}${path}`;
  const options = {
    method: body === undefined ? 'GET' : 'PUT',
    headers: credential === undefined ? {} : { authorization: credential },
    ca: directory.secret('ca'),
    signal: AbortSignal.timeout(timeoutMs),
    agent: false,
  };
  return new Promise<unknown>((resolve, reject) => {
    const sent = request(url, options, (response) => {
      const parse = (answer: string): unknown => {
        if (response.statusCode === 200) return JSON.parse(answer);
        throw response.statusCode === 404 ? new SettingsNotServedError(answer) : new Error(answer);
      };
      text(response).then(parse).then(resolve, reject);
    });
    sent.on('error', (error) => reject(options.signal.aborted ? new Error('request timed out') : error));
    sent.end(body);
  });
}
