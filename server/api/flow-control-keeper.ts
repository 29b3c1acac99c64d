/** FlowSchemas and priority levels that every cluster has are made again when they are deleted, and mended when they are changed, unless their annotation says that they are somebody's own. */
import { flowControlObjects } from '../../schemas/kinds/flow-control/flow-control-objects.js';
import { type KeeperParts, keepObjects } from '../control-plane/object-keeper.js';

const TYPES = ['flowschemas', 'prioritylevelconfigurations'].map((plural) => `${plural}.flowcontrol.apiserver.k8s.io`);
const NAMES = new Set(flowControlObjects.map(({ metadata }) => metadata.name));

/** Resolves with what ends it. */
export const keepFlowControl = (parts: KeeperParts): Promise<() => void> =>
  keepObjects(parts, {
    types: TYPES,
    isTouched: ({ key }) => NAMES.has(key),
    objects: () => flowControlObjects,
    failure: 'default FlowSchemas or priority levels are missing',
  });
