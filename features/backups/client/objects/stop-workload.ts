/** Makes a restored workload wait until the user has brought back its data. Pure. */
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { applyMergePatch } from '../../../../schemas/patch/merge-patch.js';
import { stopPatch } from '../../../../schemas/stacks/service-actions.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { nameOf } from './restored-objects.js';

export interface StoppedWorkload {
  readonly draft: KubeObject;
  readonly startCommand: string;
}

const RESUME_JOB = JSON.stringify({ spec: { suspend: false } });

/** Returns undefined for a Pod, and for a DaemonSet outside a stack, which cannot be stopped. */
export function stopWorkload(draft: KubeObject, stack: string | undefined): StoppedWorkload | undefined {
  const { kind, metadata, spec } = draft;
  const namespace = ['-n', metadata.namespace!];
  if (stack !== undefined && kind !== 'Pod')
    return {
      draft: applyMergePatch(draft, stopPatch(draft) ?? {}),
      startCommand: followUpLine('stack', ['start', ...namespace, stack]),
    };
  if (kind === 'Job' || kind === 'CronJob')
    return {
      draft: applyMergePatch(draft, { spec: { suspend: true } }),
      startCommand: followUpLine('k', ['patch', nameOf(draft).toLowerCase(), ...namespace, '-p', RESUME_JOB]),
    };
  if (spec.replicas === undefined) return undefined;
  return {
    draft: applyMergePatch(draft, { spec: { replicas: 0 } }),
    startCommand: followUpLine('k', [
      'scale',
      nameOf(draft).toLowerCase(),
      ...namespace,
      `--replicas=${spec.replicas}`,
    ]),
  };
}
