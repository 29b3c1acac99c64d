import { useMemo } from 'react';
import { type Revision, revisionsOf } from '../../../schemas/workloads/revisions.js';
import type { ControllerRevision, KubeObject, ReplicaSet } from '../../../schemas/meta/object.js';
import { hasRollouts } from '../../../health/workload-health.js';
import type { Live } from '../../data/live.js';
import { type Resource, resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { podSelectorOf } from './workload.js';

const CONTROLLER_REVISIONS: Resource = { group: 'apps', version: 'v1', plural: 'controllerrevisions' };

/** Newest first. Loads nothing for a kind without rollouts. */
export function useRevisions(workload: KubeObject | undefined): Live<readonly Revision[]> {
  const resource = workload?.kind === 'Deployment' ? resources.replicaSets : CONTROLLER_REVISIONS;
  const { data, ...rest } = useList<ReplicaSet | ControllerRevision>(
    workload && hasRollouts(workload.kind) ? resource : undefined,
    {
      namespace: workload?.metadata.namespace,
      labelSelector: workload && podSelectorOf(workload),
    },
  );
  return {
    ...rest,
    data: useMemo(() => workload && data && revisionsOf(workload, data.items), [workload?.metadata.uid, data]),
  };
}
