/**
 * Restores the default FlowSchemas and priority levels when they are deleted or changed, unless their auto-update
 * annotation is off.
 */
import { flowControlObjects } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import { type ReconcilerDependencies, reconcileObjects } from '../control-plane/object-reconciler.js';

const TYPES = ['flowschemas', 'prioritylevelconfigurations'].map((plural) => `${plural}.flowcontrol.apiserver.k8s.io`);
const NAMES = new Set(flowControlObjects.map(({ metadata }) => metadata.name));

/** Resolves with the function that stops it. */
export const reconcileFlowControl = (deps: ReconcilerDependencies): Promise<() => void> =>
  reconcileObjects(deps, {
    types: TYPES,
    isTouched: ({ key }) => NAMES.has(key),
    objects: () => flowControlObjects,
    failure: 'failed to restore the default FlowSchemas and priority levels',
  });
