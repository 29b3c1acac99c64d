/** Describes a container for the log archive. Pure. */
import { LOG_ANNOTATION_PREFIX, type LogOwner, type LogRun } from '../../../schemas/logs/log-run.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { ContainerState } from '../../../node-agent/containers/container-runtime.js';
import { runtimeLabels } from '../../../node-agent/pod/runtime-labels.js';

/** `pod` is absent for a container whose pod the agent does not know. */
export function containerRunOf(state: ContainerState, pod?: Pod, namespaceUid?: string): LogRun {
  const { id, name: container, attempt, exitCode: code = 0 } = state;
  const reason = state.oomKilled ? 'OOMKilled' : code === 0 ? 'Completed' : 'Error';
  return {
    id,
    source: 'container',
    namespace: state.pod.namespace,
    namespaceUid,
    pod: state.pod.name,
    podUid: state.pod.uid,
    container,
    attempt,
    image: state.labels[runtimeLabels.image] ?? state.image,
    ...(pod && { labels: pod.metadata.labels, annotations: annotationsOf(pod), owners: ownersOf(pod) }),
    ...(state.state === 'exited' && { exit: { code, reason } }),
  };
}

function annotationsOf({ metadata }: Pod): Record<string, string> | undefined {
  const own = Object.entries(metadata.annotations ?? {}).filter(([key]) => key.startsWith(LOG_ANNOTATION_PREFIX));
  return own.length > 0 ? Object.fromEntries(own) : undefined;
}

/**
 * An agent may not read ReplicaSets and Jobs, but their names show their owners: a Deployment appends the hash of the
 * pod template, and a CronJob the scheduled minute.
 */
function ownersOf({ metadata }: Pod): readonly LogOwner[] | undefined {
  const controller = metadata.ownerReferences?.find((reference) => reference.controller);
  if (!controller) return undefined;
  const { kind, name } = controller;
  const [, base, suffix = ''] = /^(.+)-([^-]+)$/.exec(name) ?? [];
  const isDeployments = kind === 'ReplicaSet' && suffix === metadata.labels?.['pod-template-hash'];
  const isScheduled = kind === 'Job' && /^\d{8,9}$/.test(suffix);
  if (base === undefined || !(isDeployments || isScheduled)) return [{ kind, name }];
  return [
    { kind, name },
    { kind: isDeployments ? 'Deployment' : 'CronJob', name: base },
  ];
}
