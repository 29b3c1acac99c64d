/** The pods of one revision or Job. Those that need attention are listed, and the others fold into a count. */
import { type ReactElement, type ReactNode, useState } from 'react';
import { Link } from 'wouter';
import type { WindowRow } from '../../../schemas/windows/window.js';
import { ActionButton } from '../../actions/action-button.js';
import { kubectl } from '../../actions/kubectl.js';
import { withQuery } from '../../api/request.js';
import { resources } from '../../data/resource.js';
import { useHasMemberPods } from '../../data/use-user-namespaces.js';
import { cellText, useWindow } from '../../data/use-window.js';
import { ObjectLink } from '../../shell/details.js';
import { Icon } from '../../ui/icon.js';
import { StatusIcon } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';
import { openLogs } from '../logs/open-logs.js';
import { cellOf } from '../overview/event-list.js';
import { openTerminal } from '../terminal/open-terminal.js';
import { toneOf } from './application.js';

const FOLDED_ROWS = 4;
const UNFOLDED_ROWS = 20;
const DOTS_MAX = 10;

const isQuiet = ({ health }: { health: string }): boolean => health === 'ok' || health === 'neutral';

/** `children` are the heading. */
export function PodGroup({
  namespace,
  labelSelector,
  children,
}: {
  namespace: string;
  labelSelector: string;
  children: ReactNode;
}): ReactElement {
  const [isOpen, setOpen] = useState(false);
  const { data, error } = useWindow({
    resource: resources.pods,
    namespaces: [namespace],
    labelSelector,
    sortBy: 'Health',
    limit: UNFOLDED_ROWS,
  });
  const emptyText = useHasMemberPods([namespace]) ? 'Pods in members are not listed' : 'No pods';
  const { rows = [], total = 0, counts = [] } = data ?? {};
  const shown = isOpen ? rows : rows.filter((row) => !isQuiet(row)).slice(0, FOLDED_ROWS);
  const quiet = counts.filter(isQuiet);
  const hidden = total - shown.length - (isOpen ? 0 : quiet.reduce((sum, { count }) => sum + count, 0));
  const dots = quiet
    .flatMap(({ health, count }) => Array.from({ length: Math.min(count, DOTS_MAX) }, () => health))
    .slice(0, DOTS_MAX);
  return (
    <div className="tree-node" aria-busy={!data && !error}>
      <div className="pod-group-heading">{children}</div>
      {quiet.length > 0 && (
        <button type="button" className="pod-fold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <span className="pod-dots">
            {dots.map((health, at) => (
              <StatusIcon key={at} tone={toneOf(health)} />
            ))}
          </span>
          {quiet
            .map(
              ({ status, health, count }) =>
                `${plural(count, 'pod')} ${health === 'ok' ? 'ready' : status.toLowerCase()}`,
            )
            .join(', ')}
          <Icon name={isOpen ? 'chevron-up' : 'chevron-down'} size={14} />
        </button>
      )}
      <ul>
        {shown.map((row) => (
          <PodRow key={row.uid} row={row} restarts={Number.parseInt(cellText(cellOf(data!, row, 'Restarts')), 10)} />
        ))}
      </ul>
      {hidden > 0 && (
        <Link className="link small" href={withQuery('/resources/pods', { ns: namespace, filter: labelSelector })}>
          {plural(hidden, 'more pod')}
        </Link>
      )}
      {data?.counts && total === 0 && <p className="muted small">{emptyText}</p>}
      {error && (
        <p className="muted small wrap">
          <Text>{error.message}</Text>
        </p>
      )}
    </div>
  );
}

function PodRow({
  row: { namespace, name, status, health },
  restarts,
}: {
  row: WindowRow;
  restarts: number;
}): ReactElement {
  const pod = { resource: 'pods', namespace, name };
  const look = { size: 'small', variant: 'ghost' } as const;
  return (
    <li className="pod-row small">
      <StatusIcon tone={toneOf(health)} />
      <ObjectLink className="truncate" to={pod} />
      <span className="secondary truncate spacer">
        <Text>{status}</Text>
        {restarts > 0 && `, ${plural(restarts, 'restart')}`}
      </span>
      <ActionButton
        {...look}
        icon="logs"
        aria-label={`Logs of ${name}`}
        needs={{ verb: 'get', resource: 'pods', subresource: 'log', namespace }}
        command={kubectl(['logs', name], namespace)}
        run={() => openLogs(pod)}
      />
      <ActionButton
        {...look}
        icon="terminal"
        aria-label={`Terminal in ${name}`}
        needs={{ verb: 'create', resource: 'pods', subresource: 'exec', namespace }}
        command={kubectl(['exec', '-it', name, '--', 'sh'], namespace)}
        run={() => openTerminal(pod)}
      />
    </li>
  );
}
