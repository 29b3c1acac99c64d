/** What the control plane, rehearsals and commands share about the replacement of a dead node's pods. Pure. */
import type { Node, Taint } from '../../meta/object.js';
import { STATE_PREFIX } from '../../meta/state-annotations.js';

export type FastReplacement = 'on' | 'off';

/** The namespace has this annotation while `--fast-replacement` is on, so that a rehearsal can read the setting. */
export const FAST_REPLACEMENT = { namespace: 'kube-system', annotation: `${STATE_PREFIX}fast-replacement` } as const;

/** On a Node: how many pods with spread constraints were moved away from it, as `NAMESPACE/WORKLOAD=COUNT,…`. */
export const MOVED_PODS_ANNOTATION = `${STATE_PREFIX}moved-pods`;

/** The taint of `troupe machines release`. Because of its value, it is removed when the node is Ready again. */
export const RELEASE_TAINT = {
  key: 'node.kubernetes.io/out-of-service',
  value: 'until-ready',
  effect: 'NoExecute',
} as const;

export const isOutOfService = ({ key }: Taint): boolean => key === RELEASE_TAINT.key;

export const isSimulated = ({ status }: Node): boolean =>
  status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated') === true;
