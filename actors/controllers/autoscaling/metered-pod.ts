/** The autoscaler's view of a pod: the state that decides whether it counts, and its resource requests. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { labelIndexKeys } from '../label-index.js';
import { type Amounts, podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import type { Container, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { isSpare } from '../../../schemas/kinds/pod/spares.js';

type Requests = Readonly<Record<string, string | number>>;

export interface RequestingContainer {
  readonly name: string;
  readonly requests: Requests;
}

export interface MeteredPod {
  readonly key: ObjectKey;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>> | undefined;
  /** '' while unbound. */
  readonly nodeName: string;
  readonly phase: string;
  readonly isTerminating: boolean;
  /** `status.startTime`; undefined until the node has accepted the pod. */
  readonly startedMs: number | undefined;
  /** Undefined if the pod has no Ready condition. */
  readonly ready: { readonly isTrue: boolean; readonly sinceMs: number } | undefined;
  /** Regular containers, followed by sidecars. */
  readonly containers: readonly RequestingContainer[];
  /** Set if the pod has pod-level requests (KEP-2837). Other resources are taken from its containers. */
  readonly podRequests: Amounts | undefined;
}

const NOTHING: Requests = Object.freeze({});

const requestsOf = ({ name, resources }: Container): RequestingContainer => {
  return { name, requests: resources?.requests ?? NOTHING };
};

function projectPod({ metadata, spec, status }: Pod, key: ObjectKey): MeteredPod {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return {
    key,
    namespace: metadata.namespace ?? '',
    name: metadata.name,
    uid: metadata.uid,
    labels: metadata.labels,
    nodeName: spec.nodeName ?? '',
    phase: status?.phase ?? 'Pending',
    isTerminating: metadata.deletionTimestamp !== undefined,
    startedMs: status?.startTime ? parseTime(status.startTime) : undefined,
    ready: ready && { isTrue: ready.status === 'True', sinceMs: parseTime(ready.lastTransitionTime ?? '') || 0 },
    containers: [...spec.containers, ...sidecars].map(requestsOf),
    podRequests: spec.resources?.requests && podRequests(spec),
  };
}

const isPod = (object: { kind: string }): object is Pod => object.kind === 'Pod';

/** Indexed by `label`. Opened only if an autoscaler exists. */
export const meteredPodsView: ViewSpec<MeteredPod> = {
  type: 'pods',
  project: (object, key) => (isPod(object) && !isSpare(object.metadata) ? projectPod(object, key) : undefined),
  indexes: { label: labelIndexKeys },
};
