/** Finds the machines that a restore has lost, and that wait for approval. Pure. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { FormerMachine } from '../../../schemas/fleet/former-machine.js';
import { FLEET_LABEL } from '../../../schemas/fleet/machine-record.js';
import type { KubeObject, Secret } from '../../../schemas/meta/object.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { type Finding, timeOr } from './finding.js';

export const isFormerMachine = ({ namespace, labels }: CacheEntry): boolean =>
  namespace === 'kube-system' && labels?.[FLEET_LABEL] === 'former';

export function findInFormerMachine(secret: KubeObject): Finding[] {
  const text = Buffer.from((secret as Secret).data?.['record'] ?? '', 'base64').toString();
  const { machine, state } = JSON.parse(text) as FormerMachine;
  if (state !== 'Pending') return [];
  return [
    {
      reason: 'UnknownMachine',
      sinceMs: timeOr(secret),
      cause: `The control plane has lost the machine ${machine.name}${machine.site ? ` of site ${machine.site}` : ''}, as after a restore. It runs as if offline.`,
      advice: 'Apply its workloads again, then approve it. Deny it if it was removed.',
      command: `troupe enrolment approve ${shellWord(machine.name)}`,
    },
  ];
}
