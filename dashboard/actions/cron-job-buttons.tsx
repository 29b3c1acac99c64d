import type { ReactElement } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { manualJobOf } from '../../schemas/workloads/manual-job.js';
import { resources } from '../data/resource.js';
import type { ButtonLook } from '../ui/button.js';
import { ActionButton } from './action-button.js';
import { changeEach } from './change-each.js';
import { patchSpec, readObject } from './change-object.js';
import { createOnce } from './create-once.js';
import { kubectl } from './kubectl.js';

export function CronJobButtons({ cronJob, ...look }: { cronJob: KubeObject } & ButtonLook): ReactElement {
  const { name, namespace } = cronJob.metadata;
  const isSuspended = cronJob['spec'].suspend === true;
  const body = { spec: { suspend: !isSuspended } };
  const runNow = (signal: AbortSignal): Promise<void> =>
    changeEach({
      objects: [cronJob.metadata],
      participle: 'started',
      // A create has no precondition.
      stillMatches: async (seen) => Boolean(await readObject(resources.cronJobs, seen)),
      change: () => createOnce(resources.jobs, namespace, `${name}-manual`, (unique) => manualJobOf(cronJob, unique)),
      signal,
    });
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
        run={runNow}
      >
        Run now
      </ActionButton>
      <ActionButton
        {...look}
        icon={isSuspended ? 'clock' : 'pause'}
        needs={{ verb: 'patch', group: 'batch', resource: 'cronjobs', namespace, name }}
        command={kubectl(['patch', `cronjob/${name}`, '-p', JSON.stringify(body)], namespace)}
        done={`${isSuspended ? 'Resumed' : 'Suspended'} the schedule of ${name}`}
        run={() => patchSpec(resources.cronJobs, cronJob.metadata, body.spec)}
      >
        {isSuspended ? 'Resume' : 'Suspend'}
      </ActionButton>
    </>
  );
}
