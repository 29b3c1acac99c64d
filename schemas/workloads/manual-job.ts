import type { KubeObject } from '../meta/object.js';

/** As `kubectl create job --from`. The CronJob owns the Job, so the Job is cleaned up with the CronJob's history. */
export function manualJobOf({ metadata, spec }: KubeObject, name: string): object {
  const { labels, annotations } = spec.jobTemplate.metadata ?? {};
  const owner = { apiVersion: 'batch/v1', kind: 'CronJob', name: metadata.name, uid: metadata.uid, controller: true };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: {
      name,
      ...(labels && { labels }),
      annotations: { 'cronjob.kubernetes.io/instantiate': 'manual', ...annotations },
      ownerReferences: [owner],
    },
    spec: spec.jobTemplate.spec,
  };
}
