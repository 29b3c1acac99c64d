import { type ReactElement, useRef } from 'react';
import { selectorText } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { useKind } from '../../data/use-discovery.js';
import { useObject } from '../../data/use-object.js';
import type { ObjectRef } from '../../shell/details.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { podTemplateOf } from '../rollouts/workload.js';
import type { LogScope } from './log-query.js';
import type { KnownContainer } from './log-toolbar.js';
import { LogViewer } from './log-viewer.js';
import type { LogRunChoice } from './open-logs.js';

/** The containers of a pod with their restart counts, or those of a workload's template. */
export function containersOf(object: KubeObject): KnownContainer[] {
  const pod = object.kind === 'Pod' ? (object as Pod) : undefined;
  const spec = pod?.spec ?? podTemplateOf(object).spec;
  const statuses = [...(pod?.status?.initContainerStatuses ?? []), ...(pod?.status?.containerStatuses ?? [])];
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map(({ name }) => ({
    pod: pod?.metadata.name ?? '',
    container: name,
    attempt: statuses.find((status) => status.name === name)?.restartCount ?? 0,
  }));
}

/** The logs remain available after the object has been deleted. */
export function ObjectLogs({ target, run }: { target: ObjectRef; run: LogRunChoice }): ReactElement {
  const { namespace = 'default', name } = target;
  const kind = useKind(target.resource);
  const live = useObject(kind.data, namespace, name);
  const lastSeen = useRef(live.data);
  const object = (lastSeen.current = live.data ?? lastSeen.current);
  if (!kind.data)
    return kind.isLoading ? <Loading /> : <ErrorState error={kind.error ?? `Unknown resource ${target.resource}`} />;
  let scope: LogScope =
    kind.data.type === 'pods' ? { namespace, pod: name } : { namespace, owner: `${kind.data.kind}/${name}` };
  if (kind.data.type === 'services') {
    if (!object) return live.error ? <ErrorState error={live.error} /> : <Loading />;
    scope = { namespace, labelSelector: selectorText({ matchLabels: object['spec'].selector }) };
    if (!scope.labelSelector) return <Empty icon="logs" title="This Service selects no pods" />;
  }
  const initial = { container: run.container ?? '', attempt: String(run.attempt ?? '') };
  return <LogViewer name={name} scopes={[scope]} containers={object && containersOf(object)} initial={initial} />;
}
