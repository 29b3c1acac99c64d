/**
 * Restores the default FlowSchemas and priority levels when they are deleted or changed, unless their auto-update
 * annotation is off. Also reports on each FlowSchema whether its priority level exists.
 */
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { NotFoundError } from '../../schemas/errors.js';
import { flowControlObjects } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import { withDanglingCondition } from '../../schemas/kinds/flow-control/reconcile-flow-control.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { type ReconcilerDependencies, reconcileObjects } from '../control-plane/object-reconciler.js';

const SCHEMAS = 'flowschemas.flowcontrol.apiserver.k8s.io';
const LEVELS = 'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io';

/** Resolves with the function that stops it. */
export const reconcileFlowControl = (deps: ReconcilerDependencies, client: ResourceClient): Promise<() => void> =>
  reconcileObjects(deps, {
    types: [SCHEMAS, LEVELS],
    isTouched: () => true,
    objects: () => flowControlObjects,
    updateStatuses: () => reportDangling(deps, client),
    failure: 'failed to reconcile the FlowSchemas and priority levels',
  });

async function reportDangling({ caches, clock }: ReconcilerDependencies, client: ResourceClient): Promise<void> {
  const [schemas, levels] = await Promise.all([caches.of(SCHEMAS), caches.of(LEVELS)]);
  const change = (schema: KubeObject) =>
    withDanglingCondition(schema, (level) => levels.get(level) !== undefined, clock.now());
  const outdated = schemas.list().filter(({ object }) => change(object));
  await Promise.all(
    outdated.map(({ object: { metadata } }) =>
      client.updateStatus(SCHEMAS, metadata.name, metadata.uid!, change).catch((error: unknown) => {
        if (!(error instanceof NotFoundError)) throw error;
      }),
    ),
  );
}
