import type { ReactElement } from 'react';
import { ActionButton, useBlocker } from '../actions/action-button.js';
import { kubectl } from '../actions/kubectl.js';
import { argumentOf, permissionTo, refOfTarget, type Target } from '../actions/target.js';
import { openLogs } from '../screens/logs/open-logs.js';
import { openTerminal } from '../screens/terminal/open-terminal.js';
import { useShortcut } from '../shell/shortcuts.js';
import { LinkButton } from '../ui/button.js';
import { toast } from '../ui/toast.js';

const WITH_LOGS = new Set(['Pod', 'Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet', 'Job']);

/** Logs, terminal and placement, for the kinds that have them. */
export function PodButtons({ target }: { target: Target }): ReactElement {
  const { kind, object } = target;
  const { name, namespace } = object.metadata;
  return (
    <>
      {WITH_LOGS.has(kind.kind) && !kind.group.includes('.') && <LogsButton target={target} />}
      {kind.type === 'pods' && <TerminalButton target={target} />}
      {kind.type === 'pods' && (
        <LinkButton size="small" icon="map" href={`/map?pod=${namespace}/${name}`}>
          Auction
        </LinkButton>
      )}
    </>
  );
}

function LogsButton({ target }: { target: Target }): ReactElement {
  const { name, namespace } = target.object.metadata;
  const isPod = target.kind.type === 'pods';
  const needs = { verb: 'get', resource: 'pods', subresource: 'log', namespace, name: isPod ? name : undefined };
  const blocker = useBlocker(needs);
  const open = (): void => (blocker ? toast(blocker, 'warning') : openLogs(refOfTarget(target)));
  useShortcut('l', 'Show logs', open);
  const command = kubectl(['logs', '-f', argumentOf(target), ...(isPod ? [] : ['--all-pods'])], namespace);
  return (
    <ActionButton size="small" icon="logs" needs={needs} command={command} run={open}>
      Logs
    </ActionButton>
  );
}

function TerminalButton({ target }: { target: Target }): ReactElement {
  const { name, namespace } = target.object.metadata;
  const needs = permissionTo('create', target, 'exec');
  const blocker =
    useBlocker(needs) ?? (target.object['status']?.phase === 'Running' ? undefined : 'The pod is not running.');
  const open = (): void => (blocker ? toast(blocker, 'warning') : openTerminal(refOfTarget(target)));
  useShortcut('s', 'Open a terminal', open);
  return (
    <ActionButton
      size="small"
      icon="terminal"
      needs={needs}
      disabledReason={blocker}
      command={kubectl(['exec', '-it', name, '--', 'sh'], namespace)}
      run={open}
    >
      Terminal
    </ActionButton>
  );
}
