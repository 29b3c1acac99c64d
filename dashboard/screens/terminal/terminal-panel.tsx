/** The content of a terminal's tab in the dock. */
import type { Terminal } from '@xterm/xterm';
import { type ReactElement, useEffect, useRef, useState } from 'react';
import type { Pod } from '../../../schemas/meta/object.js';
import { resources } from '../../data/resource.js';
import { useObject } from '../../data/use-object.js';
import { Button } from '../../ui/button.js';
import { CommandLine, CopyButton } from '../../ui/code.js';
import { Checkbox, Select } from '../../ui/inputs.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { createPreference, useStore } from '../../ui/store.js';
import { Text } from '../../ui/text.js';
import { useTheme } from '../../ui/theme.js';
import { openLogs } from '../logs/open-logs.js';
import { createTerminal, terminalTheme } from './create-terminal.js';
import { type ShellState, type ShellTarget, startShell } from './shell-session.js';
import './terminal.css';

const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container';
const screenReaderPreference = createPreference('terminal-screen-reader', 'off');

export function TerminalPanel({
  namespace,
  name,
  container,
}: {
  namespace: string;
  name: string;
  container?: string;
}): ReactElement {
  const { data, error } = useObject<Pod>(resources.pods, namespace, name);
  // The output stays readable after the pod is deleted.
  const last = useRef(data);
  const pod = (last.current = data ?? last.current);
  const [chosen, setChosen] = useState(container);
  if (!pod) return error ? <ErrorState error={error} /> : <Loading />;
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const others = [...initContainerStatuses, ...ephemeralContainerStatuses].filter(
    (other) => other.state?.running || other.name === chosen,
  );
  const names = [...pod.spec.containers, ...others].map((each) => each.name);
  const current =
    [chosen, pod.metadata.annotations?.[DEFAULT_CONTAINER]].find((each) => each && names.includes(each)) ?? names[0]!;
  if (containerStatuses.some(({ containerID }) => containerID?.startsWith('simulated://')))
    return (
      <Empty icon="terminal" title="This pod is simulated">
        It has no processes, so there is no shell. Terminals need a node that runs containers.
      </Empty>
    );
  const choice =
    names.length > 1 ? (
      <Select label="Container" value={current} onChange={setChosen} options={names} />
    ) : (
      <span className="secondary">
        <Text>{current}</Text>
      </span>
    );
  const statuses = [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
  const isRunning = statuses.some((status) => status.name === current && status.state?.running);
  return <Shell namespace={namespace} name={name} container={current} choice={choice} isRunning={isRunning} />;
}

interface ShellProps extends ShellTarget {
  readonly choice: ReactElement;
  readonly isRunning: boolean;
}

function Shell({ choice, isRunning, ...target }: ShellProps): ReactElement {
  const { namespace, name, container } = target;
  const element = useRef<HTMLDivElement>(null);
  const [terminal, setTerminal] = useState<Terminal>();
  const [state, setState] = useState<ShellState>({ phase: 'connecting' });
  const [run, setRun] = useState(0);
  const hasScreenReader = useStore(screenReaderPreference) === 'on';
  const theme = useTheme();
  const isOver = state.phase !== 'connecting' && state.phase !== 'connected';
  const isStopped = state.phase === 'failed' && !isRunning;
  useEffect(() => {
    const created = createTerminal(element.current!);
    setTerminal(created.terminal);
    return created.dispose;
  }, []);
  useEffect(() => {
    if (!terminal) return;
    terminal.reset();
    return startShell(terminal, { namespace, name, container }, setState);
  }, [terminal, namespace, name, container, run]);
  // Not on a change of container, because arrow keys in the closed list change it one step at a time.
  useEffect(() => terminal?.focus(), [terminal, run]);
  useEffect(() => {
    if (terminal)
      terminal.options = { theme: terminalTheme(), screenReaderMode: hasScreenReader, disableStdin: isOver };
  }, [terminal, theme, hasScreenReader, isOver]);
  return (
    <>
      <div className="toolbar terminal-bar">
        {choice}
        <span role="status" className="terminal-status">
          {isStopped ? <Status tone="warning">The container is not running</Status> : <ShellStatus state={state} />}
        </span>
        {isStopped && (
          <Button
            size="small"
            icon="logs"
            onClick={() => openLogs({ resource: 'pods', namespace, name }, { container })}
          >
            Open log
          </Button>
        )}
        {isOver && (
          <Button size="small" icon="restart" onClick={() => setRun(run + 1)}>
            New shell
          </Button>
        )}
        <span className="spacer" />
        <span className="muted wide-only">
          <kbd>Shift</kbd> <kbd>Tab</kbd> leaves the terminal
        </span>
        <Checkbox
          label="Screen reader mode"
          value={hasScreenReader}
          onChange={(isOn) => screenReaderPreference.set(isOn ? 'on' : 'off')}
        />
        <CopyButton
          label="Copy kubectl command"
          text={`kubectl exec -it ${name} -n ${namespace} -c ${container} -- sh`}
        />
      </div>
      {state.phase === 'no shell' && (
        <Empty icon="terminal" title="This container has no shell">
          <p>Add a container that has one:</p>
          <CommandLine command={`kubectl debug -it ${name} -n ${namespace} --image=busybox --target=${container}`} />
        </Empty>
      )}
      <div className="terminal-frame" hidden={state.phase === 'no shell'}>
        <div ref={element} />
      </div>
    </>
  );
}

function ShellStatus({ state }: { state: ShellState }): ReactElement {
  switch (state.phase) {
    case 'connecting':
      return <Status tone="progress">Connecting</Status>;
    case 'connected':
      return <Status tone="ok">Connected</Status>;
    case 'no shell':
      return <Status tone="warning">No shell</Status>;
    case 'exited':
      return <Status tone={state.exitCode === 0 ? 'neutral' : 'warning'}>Exited with code {state.exitCode}</Status>;
    case 'failed':
      return (
        <Status tone="error">
          <Text>{state.message}</Text>
        </Status>
      );
  }
}
