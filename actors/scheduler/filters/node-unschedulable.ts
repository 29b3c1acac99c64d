/** The NodeUnschedulable filter: rejects cordoned nodes unless the pod tolerates the unschedulable taint. */
import type { Taint } from '../../../schemas/meta/object.js';
import { isTolerated } from '../../../schemas/meta/tolerations.js';
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { NodeFacts } from '../facts/node-facts.js';
import { unresolvable, type FilterFailure } from './filter-failure.js';

const UNSCHEDULABLE = unresolvable('node(s) were unschedulable');
const CORDON: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export const checkCordon = (node: NodeFacts, { tolerations }: PodRequest): FilterFailure | undefined =>
  node.unschedulable && !isTolerated(CORDON, tolerations) ? UNSCHEDULABLE : undefined;
