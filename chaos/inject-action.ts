/** Sends a fault to its target, for a command and for a plan's step. */
import type { ClusterClient } from '../client/cluster-client.js';
import { pick } from '../runtime/admin/selector.js';
import type { FaultResult } from '../schemas/chaos/faults-api.js';
import type { Node } from '../schemas/meta/object.js';
import type { ClusterAdmin } from '../server/admin/cluster-admin.js';
import { type Action, isPodKill } from './actions.js';
import { killPods } from './kill-pods.js';
import type { PodFaults } from './pod-faults.js';

export interface FaultTargets {
  readonly admin: ClusterAdmin;
  /** Present at least if `needsClient` says so. */
  readonly client: ClusterClient | undefined;
  /** Present with `client`. */
  readonly podFaults: PodFaults | undefined;
  /** The namespace of pods, unless the action has one. */
  readonly namespace: string;
}

/** Rejects with a one-line Error. `onInterrupted` learns why a fault in a pod may not have lasted. */
export async function injectAction(
  action: Action,
  { admin, client, podFaults, namespace }: FaultTargets,
  random: { next(): number },
  onInterrupted: (why: string) => void,
): Promise<FaultResult> {
  if (action.kind === 'pod') return podFaults!.inject(action, random, onInterrupted);
  if (isPodKill(action)) return killPods(client!, namespace, action, random);
  if (action.kind === 'bus' || action.labels === undefined) return admin.inject(action, random);
  const { items } = await client!.get<{ items: Node[] }>('/api/v1/nodes', { labelSelector: action.labels });
  if (items.length === 0) throw new Error(`no node matches ${action.labels}`);
  const names = items.map(({ metadata }) => metadata.name);
  return admin.inject({ ...action, select: pick(names, action.select ?? '*', 'node', random) }, random);
}
