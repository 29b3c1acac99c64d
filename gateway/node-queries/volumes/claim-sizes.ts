/** GET /troupe/v1/volume-usage: what each claim with a built-in volume uses, for those who may list the claim. */
import { findBuiltInClaims, queryVolumeUsage } from '../../../runtime/services/query-volume-usage.js';
import { compileScope } from '../../../schemas/messages/node-queries.js';
import type { ClaimSize, ClaimSizeList } from '../../../schemas/messages/volume-usage.js';
import type { ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import { authorizePods } from '../pod-scope.js';
import { type QueryCall, querierOf } from '../query-call.js';
import { freshCache } from './deleted-volumes.js';

const TIMEOUT_MS = 5_000;
const MISSING = { message: 'the node has no directory for it', isMissing: true };

export async function listClaimSizes(call: QueryCall): Promise<ApiResponse> {
  const scope = await authorizePods(call);
  const isVisible = compileScope(scope);
  const claims = (await freshCache(call, 'persistentvolumeclaims')).list(scope.namespace);
  const namespaces = await freshCache(call, 'namespaces');
  const visible = claims.filter(({ namespace = '', name }) =>
    isVisible({ namespace, namespaceUid: namespaces.get(namespace)?.uid, pod: name }),
  );
  const builtIn = findBuiltInClaims(visible, await freshCache(call, 'persistentvolumes'));
  const nodes = [...new Set(builtIn.map(({ node }) => node))];
  const { answers, failures } = await queryVolumeUsage(querierOf(call), nodes, {}, TIMEOUT_MS);
  const messages = new Map(failures.map(({ node, message }) => [node, message]));
  const items = builtIn.map(({ entry: { namespace = '', name }, volume, node }): ClaimSize => {
    const unknown = messages.has(node) ? { message: messages.get(node) } : MISSING;
    return { namespace, claim: name, volume, node, ...(answers.get(node)?.sizes.get(volume) ?? unknown) };
  });
  return jsonResponse(200, { items, failures } satisfies ClaimSizeList);
}
