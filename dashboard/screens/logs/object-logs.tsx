import { type ReactElement, useRef } from 'react';
import { selectorText } from '../../../schemas/meta/label-selector.js';
import { useKind } from '../../data/use-discovery.js';
import { useObject } from '../../data/use-object.js';
import type { ObjectRef } from '../../shell/details.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import type { LogScope } from './log-query.js';
import { containersOf } from './log-runs.js';
import { LogViewer } from './log-viewer.js';
import type { LogRunChoice } from './open-logs.js';
import { useLocalLogFilter } from './use-log-filter.js';

/** The logs remain available after the object has been deleted. */
export function ObjectLogs({ target, run }: { target: ObjectRef; run: LogRunChoice }): ReactElement {
  const { namespace = 'default', name } = target;
  const kind = useKind(target.resource);
  const live = useObject(kind.data, namespace, name);
  const lastSeen = useRef(live.data);
  const object = (lastSeen.current = live.data ?? lastSeen.current);
  const filter = useLocalLogFilter({ container: run.container ?? '', attempt: String(run.attempt ?? '') });
  if (!kind.data)
    return kind.isLoading ? <Loading /> : <ErrorState error={kind.error ?? `Unknown resource ${target.resource}`} />;
  let scope: LogScope =
    kind.data.type === 'pods' ? { namespace, pod: name } : { namespace, owner: `${kind.data.kind}/${name}` };
  if (kind.data.type === 'services') {
    if (!object) return live.error ? <ErrorState error={live.error} /> : <Loading />;
    scope = { namespace, labelSelector: selectorText({ matchLabels: object['spec'].selector }) };
    if (!scope.labelSelector) return <Empty icon="logs" title="This Service selects no pods" />;
  }
  return <LogViewer name={name} scopes={[scope]} containers={object && containersOf(object)} filterState={filter} />;
}
