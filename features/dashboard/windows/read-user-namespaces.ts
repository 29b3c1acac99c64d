/** GET /troupe/v1/namespaces. It reveals only the user's own permissions, so it needs those of a rules review. */
import { createHash } from 'node:crypto';
import { FEDERATION_NAMESPACE } from '../../../schemas/federation/cluster-profile.js';
import { FEDERATED_LABEL, isFederated } from '../../../schemas/federation/federated-namespace.js';
import type { UserNamespaces } from '../../../schemas/windows/user-namespaces.js';
import type { ApiResponse } from '../../../gateway/api-request.js';
import { authorizeWhole } from '../../../gateway/node-queries/pod-scope.js';
import type { QueryCall } from '../../../gateway/node-queries/query-call.js';
import { allNamespaces, decideList, eachNamespace } from './list-scope.js';
import { type NextLine, serveLive } from './live-response.js';
import { checkParameters } from './window-options.js';

export function readUserNamespaces(call: QueryCall): Promise<ApiResponse> {
  // A stream asks for its next line after each change of roles or namespaces.
  const open = (): NextLine => {
    let sent = '';
    return async () => {
      const [found, before] = [await findNamespaces(call), sent];
      sent = JSON.stringify(found);
      return sent === before ? undefined : found;
    };
  };
  return serveLive(call, {
    authorize: (current) => authorizeWhole(current, { namespace: undefined }),
    async prepare() {
      checkParameters(call.query, []);
      const namespaces = await call.deps.caches.of('namespaces');
      await namespaces.fresh();
      return { caches: [namespaces], open };
    },
  });
}

async function findNamespaces({ deps, attributes }: QueryCall): Promise<UserNamespaces> {
  const rulesIn = async (namespace: string) =>
    (await deps.authorizer.rulesFor(attributes.user, namespace)).resourceRules;
  const [all, everywhere] = [await allNamespaces(deps), await rulesIn('')];
  const digest = createHash('sha256').update(JSON.stringify(everywhere));
  const bound: string[] = [];
  for await (const namespace of eachNamespace(deps, all)) {
    const rules = await rulesIn(namespace);
    if (rules.length === everywhere.length) continue;
    bound.push(namespace);
    digest.update(JSON.stringify([namespace, rules]));
  }
  const question = { ...attributes, verb: 'list', group: '', resource: 'namespaces', namespace: undefined };
  const isComplete = (await decideList(deps, question)).decision.allowed;
  const rulesDigest = digest.digest('hex').slice(0, 16);
  const [namespaces, entries] = [isComplete ? all : bound, await deps.caches.of('namespaces')];
  const hasFederation = namespaces.some(
    (name) => name === FEDERATION_NAMESPACE || entries.get(name)?.labels?.[FEDERATED_LABEL] !== undefined,
  );
  const federated = namespaces.filter((name) => isFederated(entries.get(name)));
  return {
    kind: 'UserNamespaces',
    namespaces,
    isComplete,
    ...(hasFederation && { hasFederation }),
    ...(federated.length > 0 && { federated }),
    rulesDigest,
  };
}
