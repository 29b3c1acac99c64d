import type { ReactElement } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { manualJobOf } from '../../schemas/workloads/manual-job.js';
import { request } from '../api/request.js';
import { resourcePath, resources } from '../data/resource.js';
import type { ButtonLook } from '../ui/button.js';
import { ActionButton } from './action-button.js';
import { createOnce } from './create-once.js';
import { kubectl } from './kubectl.js';
import { FIELD_MANAGER } from './target.js';

export function CronJobButtons({ cronJob, ...look }: { cronJob: KubeObject } & ButtonLook): ReactElement {
  const { name, namespace } = cronJob.metadata;
  const isSuspended = cronJob['spec'].suspend === true;
  const body = { spec: { suspend: !isSuspended } };
  const query = `?fieldManager=${FIELD_MANAGER}`;
  return (
    <>
      <ActionButton
        {...look}
        icon="play"
        needs={{ verb: 'create', group: 'batch', resource: 'jobs', namespace }}
        command={kubectl(['create', 'job', `${name}-manual`, `--from=cronjob/${name}`], namespace)}
        confirm={{
          title: `Run ${name} now?`,
          body: 'A Job starts now, even if the CronJob is suspended or another of its Jobs is running.',
        }}
        done={`Started a Job of ${name}`}
        run={() => createOnce(resources.jobs, namespace, `${name}-manual`, (unique) => manualJobOf(cronJob, unique))}
      >
        Run now
      </ActionButton>
      <ActionButton
        {...look}
        icon={isSuspended ? 'clock' : 'pause'}
        needs={{ verb: 'patch', group: 'batch', resource: 'cronjobs', namespace, name }}
        command={kubectl(['patch', `cronjob/${name}`, '-p', JSON.stringify(body)], namespace)}
        done={`${isSuspended ? 'Resumed' : 'Suspended'} the schedule of ${name}`}
        run={() => request(resourcePath(resources.cronJobs, namespace, name) + query, { method: 'PATCH', body })}
      >
        {isSuspended ? 'Resume' : 'Suspend'}
      </ActionButton>
    </>
  );
}
