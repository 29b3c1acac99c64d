/** Checks requests for the streaming subresources of pods, then hands them to gateway/streams. */
import { BadRequestError } from '../../schemas/errors.js';
import type { ApiResponse } from '../api-request.js';
import { NotImplementedError } from '../http-errors.js';
import type { PodStreamCall, UpgradeSubresource } from '../pod-ports.js';
import type { ResourceCall, UpgradeVerb } from '../resource-call.js';
import { admitUnstored } from './admit-unstored.js';
import { connectOptions } from './connect-options.js';
import { checkCreatePermission } from './create-permission.js';
import { readEntry } from './get.js';
import { readExecSettings } from '../../schemas/stacks/exec-settings.js';
import type { Pod } from '../../schemas/meta/object.js';
import { checkExecUser } from './check-exec-user.js';

const CONNECT_KINDS = {
  exec: 'PodExecOptions',
  attach: 'PodAttachOptions',
  portforward: 'PodPortForwardOptions',
} as const;

async function podStreamCall(call: ResourceCall): Promise<PodStreamCall> {
  return { request: call.request, query: call.query, user: call.user, pod: await readEntry(call) };
}

export async function podLog(call: ResourceCall): Promise<ApiResponse> {
  const { podStreams } = call.deps;
  if (!podStreams) throw new NotImplementedError('logs are not supported by this server');
  return podStreams.log(await podStreamCall(call));
}

export const podUpgrade =
  (subresource: UpgradeSubresource): UpgradeVerb =>
  async (call, socket, head) => {
    const { podStreams } = call.deps;
    if (!podStreams) throw new NotImplementedError(`${subresource} is not supported by this server`);
    // A WebSocket starts with a GET, but read-only users must not run commands, so `create` is required too.
    const reason = subresource === 'log' ? undefined : await checkCreatePermission(call);
    if (reason) throw reason;
    if (subresource !== 'log')
      await admitUnstored(call, 'CONNECT', connectOptions(CONNECT_KINDS[subresource], call.query));
    const target = await podStreamCall(call);
    const settings = subresource === 'exec' ? readExecSettings(call.query.all('command')) : undefined;
    if (settings?.user) await checkExecUser(call, target.pod.object as Pod);
    await podStreams.upgrade(subresource, { ...target, allowsSettings: settings !== undefined }, socket, head);
  };

/** Reached only without an Upgrade header. */
export async function upgradeRequired(_call: ResourceCall): Promise<ApiResponse> {
  throw new BadRequestError('Upgrade request required');
}
