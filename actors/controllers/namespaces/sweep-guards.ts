/** Removes the store's guards of deleted namespaces, CRDs, nodes, reservations and Helm attempts. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { NamespaceGuards } from '../../../runtime/reconcile/namespace-guards.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';
import { customResourceDefinition } from '../../../schemas/custom/custom-resource-definition.js';
import { objectsView } from '../object-view.js';

/** Never rejects, because an early retry would age some guards twice. */
export async function sweepGuards(
  guards: NamespaceGuards,
  kinds: KindCatalog,
  { views, logger }: ControllerContext,
): Promise<void> {
  const list = (type: string, field: 'uid' | 'key') =>
    views.borrow(objectsView(type), async (view) => {
      assertReadable(view);
      return Array.from(view.all(), ([, item]) => item[field]);
    });
  const findOwners = async () => ({
    uids: new Set([...(await list('namespaces', 'uid')), ...(await list(customResourceDefinition.type, 'uid'))]),
    nodes: new Set(await list('nodes', 'key')),
  });
  const types = kinds.stored.map(({ type }) => type);
  await guards
    .sweep(types, findOwners)
    .catch((error: Error) => logger.warn({ error: error.message }, 'failed to remove the guards of deleted objects'));
}
