/** Finds the machines that a restore has lost and that wait for approval, and a halted upgrade of workers. Pure. */
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { FormerMachine } from '../../../schemas/fleet/former-machine.js';
import { FLEET_LABEL, ROLLOUT_SECRET } from '../../../schemas/fleet/machine-record.js';
import type { KubeObject, Secret } from '../../../schemas/meta/object.js';
import { shellWord } from '../../../schemas/text/shell-word.js';
import { type Finding, sentence, timeOr } from './finding.js';

export const isFormerMachine = ({ namespace, labels }: CacheEntry): boolean =>
  namespace === 'kube-system' && labels?.[FLEET_LABEL] === 'former';

export const isWorkerRollout = ({ namespace, name }: CacheEntry): boolean =>
  namespace === 'kube-system' && name === ROLLOUT_SECRET;

const recordOf = (secret: KubeObject): unknown =>
  JSON.parse(Buffer.from((secret as Secret).data?.['record'] ?? '', 'base64').toString());

/** The record has no time of the halt, so that of its last change stands in. */
export function findInWorkerRollout(secret: KubeObject): Finding[] {
  const { phase, message } = recordOf(secret) as { readonly phase: string; readonly message?: string };
  if (phase !== 'Halted') return [];
  const changes = (secret.metadata.managedFields ?? []) as readonly { readonly time?: string }[];
  const changesMs = changes.map(({ time }) => timeOr(secret, time));
  return [
    {
      reason: 'RolloutHalted',
      sinceMs: Math.max(timeOr(secret), ...changesMs),
      cause: `The upgrade of the workers has halted: ${sentence(message)}`,
      advice: 'Repair the worker and resume the upgrade, resume it with --skip-failed, or abort it.',
      command: 'troupe upgrade workers',
    },
  ];
}

export function findInFormerMachine(secret: KubeObject): Finding[] {
  const { machine, state } = recordOf(secret) as FormerMachine;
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
