import { Suspense } from 'react';
import type { ObjectRef } from '../../shell/details.js';
import { openDock } from '../../shell/dock.js';
import { lazyComponent } from '../../shell/screens.js';
import { Loading } from '../../ui/states.js';

const ObjectLogs = lazyComponent(async () => (await import('./object-logs.js')).ObjectLogs);

export interface LogRunChoice {
  readonly container?: string;
  /** The container's restart count. */
  readonly attempt?: number;
}

/** Opens the logs of a pod, or of all pods of a workload or Service, in the dock. */
export function openLogs(target: ObjectRef, run: LogRunChoice = {}): void {
  const { resource, namespace, name } = target;
  openDock({
    id: `logs/${resource.toLowerCase().replace(/s?(\..*)?$/, '')}/${namespace}/${name}/${run.container}/${run.attempt}`,
    title: name,
    icon: 'logs',
    content: (
      <Suspense fallback={<Loading />}>
        <ObjectLogs target={target} run={run} />
      </Suspense>
    ),
  });
}
