/** Reads the pod deletion cost annotation. */
import { parseDeletionCost } from '../../../schemas/kinds/pod/deletion-cost.js';

const DELETION_COST = 'controller.kubernetes.io/pod-deletion-cost';

/** An int32; 0 where absent or malformed. */
export function deletionCostOf(annotations: Readonly<Record<string, string>> | undefined): number {
  const text = annotations?.[DELETION_COST];
  return text === undefined ? 0 : (parseDeletionCost(text) ?? 0);
}
