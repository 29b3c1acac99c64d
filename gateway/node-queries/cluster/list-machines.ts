/** GET /troupe/v1/machines. It lets users list machines without permission to read the Secrets that hold their records. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import { orderMachines, summarizeMachine } from '../../../schemas/fleet/machine-listing.js';
import { FLEET_LABEL, isMachineRecord, type MachineRecord } from '../../../schemas/fleet/machine-record.js';
import type { MachineList } from '../../../schemas/fleet/machine-summary.js';
import { HEALTH_SECRET, parsePublishedHealth, withPublishedLoss } from '../../../schemas/fleet/published-health.js';
import { keyOf, type Node, type Secret } from '../../../schemas/meta/object.js';
import type { ApiResponse } from '../../api-request.js';
import { jsonResponse } from '../../respond.js';
import { authorizeWhole } from '../pod-scope.js';
import type { QueryCall } from '../query-call.js';

export async function listMachines(call: QueryCall): Promise<ApiResponse> {
  await authorizeWhole(call, { namespace: undefined });
  const { caches, clock } = call.deps;
  const [secrets, nodes] = await Promise.all([caches.forList('secrets'), caches.forList('nodes')]);
  await Promise.all([secrets.fresh(), nodes.fresh()]);
  const entries = secrets.list('kube-system').filter(({ labels }) => labels?.[FLEET_LABEL] === 'machine');
  const nodeOf = (name: string) => nodes.get(name)?.object as Node | undefined;
  const machines = orderMachines(entries.flatMap(decodeRecord)).map((machine) => summarizeMachine(machine, nodeOf));
  const health = parsePublishedHealth(secrets.get(keyOf('kube-system', HEALTH_SECRET))?.object as Secret | undefined);
  return jsonResponse(200, { machines: withPublishedLoss(machines, health, clock.now()) } satisfies MachineList);
}

/** A malformed record is skipped. The parser's message would quote the Secret. */
function decodeRecord({ object }: CacheEntry): MachineRecord[] {
  const { data } = object as { readonly data?: Readonly<Record<string, string>> };
  try {
    const record = JSON.parse(Buffer.from(data?.['record'] ?? '', 'base64').toString()) as MachineRecord;
    return isMachineRecord(record) ? [record] : [];
  } catch {
    return [];
  }
}
