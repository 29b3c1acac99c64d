/** Fixtures for decision tables: pods, owners and plans as short descriptions. */
import type { Step } from '../../../../../actors/controllers/workloads/workload.js';
import type { Pod } from '../../../../../schemas/meta/object.js';

export const nowMs = Date.UTC(2026, 0, 1, 1);
const LONG_AGO = '2026-01-01T00:00:00Z';

/** Returns the owner references for the metadata of a pod. */
export const controlledBy = (kind: string) => ({
  ownerReferences: [{ apiVersion: 'v1', kind, name: 'owner', uid: 'uid-owner', controller: true }],
});

/**
 * `words` describe the pod: `ready`, `unready`, `late` (ready for 1 s), `Failed`, `Succeeded`, `Pending`, `unbound`,
 * `ending` (terminating) or `Crash` (CrashLoopBackOff).
 */
export function aPod(
  name: string,
  words: readonly string[],
  more: { node?: string; metadata?: object; spec?: object } = {},
): Pod {
  const has = (word: string) => words.includes(word);
  const phase = ['Failed', 'Succeeded', 'Pending'].find(has) ?? (has('unbound') ? 'Pending' : 'Running');
  const since = has('late') ? '2026-01-01T00:59:59Z' : LONG_AGO;
  const ready = has('ready') || has('late') ? 'True' : 'False';
  const waiting = {
    name: 'c',
    ready: false,
    restartCount: 9,
    image: '',
    imageID: '',
    state: { waiting: { reason: 'CrashLoopBackOff' } },
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'default',
      uid: `uid-${name}`,
      resourceVersion: '1',
      creationTimestamp: LONG_AGO,
      ...(has('ending') && { deletionTimestamp: '2026-01-01T01:00:00Z' }),
      ...more.metadata,
    },
    spec: { containers: [], ...(more.node && !has('unbound') && { nodeName: more.node }), ...more.spec },
    status: {
      phase,
      conditions: [{ type: 'Ready', status: ready, lastTransitionTime: since }],
      ...(has('Crash') && { containerStatuses: [waiting] }),
    },
  } as Pod;
}

/** Summarizes the pod operations and event reasons of a plan, for example `create n1 n2; remove web-1`. */
export function textOf(steps: readonly Step[] = []): string {
  const parts = steps.flatMap((step) => {
    if ('create' in step)
      return listed(
        'create',
        step.create.map(({ name, distinguisher }) => name ?? distinguisher ?? ''),
      );
    if ('remove' in step)
      return listed(
        'remove',
        step.remove.map(({ name }) => name),
      );
    return 'event' in step ? step.event.reason : [];
  });
  return parts.join('; ');
}

const listed = (does: string, names: readonly string[]) => (names.length > 0 ? `${does} ${names.join(' ')}` : []);
