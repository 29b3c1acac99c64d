/** An API that enforces limits and policies, as new clusters do. */
import { ENFORCED } from '../../../schemas/kinds/core/enforcement.js';
import { ApiStage } from './api-stage.js';

const merge = { 'content-type': 'application/merge-patch+json' };

export async function enforce(api: ApiStage, isOn: boolean): Promise<void> {
  const annotations = { [ENFORCED.annotation]: isOn ? 'true' : null };
  await api.ok('PATCH', `/api/v1/namespaces/${ENFORCED.namespace}`, { metadata: { annotations } }, merge);
}

export async function startEnforcing(...parameters: Parameters<typeof ApiStage.start>): Promise<ApiStage> {
  const api = await ApiStage.start(...parameters);
  await enforce(api, true);
  return api;
}
