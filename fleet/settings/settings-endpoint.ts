/** Serves `/settings` on the join port: all settings to control-plane nodes, and those of node agents to workers. */
import { hash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isFleetSettings, SETTINGS_BYTES_MAX } from '../../schemas/fleet/settings.js';
import type { RolloutServer } from '../rollout/rollout-server.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { workerSettings } from './join-settings.js';
import { settingsCredential } from './settings-client.js';
import type { SettingsFollower } from './settings-follower.js';

type Answer = readonly [status: number, body: unknown];

const rejection = (status: number, message: string): Answer => [status, { message }];
const digest = (text: string) => hash('sha256', text, 'buffer');

export const isFromControlPlane = ({ headers }: IncomingMessage, directory: FleetDirectory): boolean =>
  timingSafeEqual(digest(headers.authorization ?? ''), digest(settingsCredential(directory)));

export async function handleSettingsRequest(
  request: IncomingMessage,
  directory: FleetDirectory,
  follower: Pick<SettingsFollower, 'status' | 'accept'>,
  rollout?: Pick<RolloutServer, 'offerFor'>,
): Promise<Answer> {
  const { method, url = '' } = request;
  const [, name] = /^\/settings\/nodes\/(.+)$/.exec(url) ?? [];
  if (method === 'GET' && name !== undefined) {
    const machine = directory.readMachines().find((candidate) => candidate.name === name);
    if (!machine) return rejection(404, 'machine not found');
    const settings = workerSettings(directory.readSettings(), directory.read(), machine.settings);
    return [200, { ...settings, upgrade: rollout?.offerFor(name) }];
  }
  if (!isFromControlPlane(request, directory))
    return rejection(403, 'only control-plane nodes of this cluster may read or change its settings');
  if (method === 'GET') return [200, follower.status()];
  const settings = method === 'PUT' ? await readJson(request) : undefined;
  if (!isFleetSettings(settings)) return rejection(400, 'the request body does not contain valid settings');
  follower.accept(settings);
  return [200, {}];
}

/** Returns undefined if the body is too large or is not JSON. */
async function readJson(request: IncomingMessage): Promise<unknown> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) {
    text += chunk;
    if (text.length > 2 * SETTINGS_BYTES_MAX) return undefined;
  }
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
