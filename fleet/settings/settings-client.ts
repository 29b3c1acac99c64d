/** Client for the settings endpoint on a control-plane node's join port, which works without the API or the store. */
import { createHmac } from 'node:crypto';
import { text } from 'node:stream/consumers';
import { type FleetSettings, isFleetSettings } from '../../schemas/fleet/settings.js';
import type { WorkerUpdate } from '../join/join-messages.js';
import { openRequest, SLOW_LINK_TIMEOUT_MS } from '../state/open-request.js';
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

/** The node has no record of the machine. */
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

/** The settings of this machine's node agent, and its upgrade offer. They contain no secret. */
export async function fetchNodeSettings(
  directory: FleetDirectory,
  address: string,
): Promise<Omit<WorkerUpdate, 'facts'>> {
  const answer = await call(directory, address, `/settings/nodes/${directory.read().machine}`);
  const { upgrade, ...settings } = answer as Pick<WorkerUpdate, 'upgrade'>;
  if (!isFleetSettings(settings)) throw new Error(`${address} sent invalid settings`);
  return { settings, upgrade };
}

/** Requests without a credential come from workers, which may be behind a slow link. */
async function call(directory: FleetDirectory, address: string, path: string, credential?: string, body?: string) {
  const response = await openRequest(`${hostIn(address)}:${directory.read().ports.join}`, path, {
    trust: { ca: directory.secret('ca') },
    method: body === undefined ? 'GET' : 'PUT',
    headers: credential === undefined ? {} : { authorization: credential },
    body,
    tcpTimeoutMs: timeoutMs,
    signal: AbortSignal.timeout(credential === undefined ? SLOW_LINK_TIMEOUT_MS : timeoutMs),
  });
  const answer = await text(response);
  if (response.statusCode === 200) return JSON.parse(answer) as unknown;
  throw response.statusCode === 404 ? new SettingsNotServedError(answer) : new Error(answer);
}
