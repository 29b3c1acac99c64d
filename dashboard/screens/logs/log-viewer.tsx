/** The logs of pods or workloads, merged by time. New pods, restarted containers and deleted pods are included. */
import { type ReactElement, useEffect, useMemo, useState } from 'react';
import { timelineLimits } from '../../../schemas/dashboard/log-timeline.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import { Button } from '../../ui/button.js';
import { Empty, ErrorNotice, ErrorState, Loading, Notice } from '../../ui/states.js';
import { plural, Text } from '../../ui/text.js';
import { downloadLogs } from './download-logs.js';
import { LogList } from './log-list.js';
import { type LogFilter, logPath, type LogScope, NO_FILTER } from './log-query.js';
import { LOADING, type LogState, LogStream } from './log-stream.js';
import { type KnownContainer, LogToolbar } from './log-toolbar.js';
import './logs.css';

interface LogViewerProps {
  /** Names the downloaded file. Give the viewer a `key` that changes with its scopes. */
  readonly name: string;
  readonly scopes: readonly LogScope[];
  /** Offered as choices even if they have logged nothing recently. */
  readonly containers?: readonly KnownContainer[];
  readonly initial?: Partial<LogFilter>;
}

const FIRST_LINES = 1_000;
const KNOWN_MAX = 2_000;
const NODES_NAMED_MAX = 5;

export function LogViewer({ name, scopes, containers = [], initial }: LogViewerProps): ReactElement {
  const [filter, setFilter] = useState({ ...NO_FILTER, ...initial });
  const [isRaw, setRaw] = useState(false);
  const [tail, setTail] = useState(FIRST_LINES);
  const paths = scopes.map((scope) => logPath(scope, filter));
  const key = `${tail} ${paths.join(' ')}`;
  const [published, setPublished] = useState({ key, state: LOADING });
  useEffect(() => {
    const stream = new LogStream(paths, tail, (state) => setPublished({ key, state }));
    return () => {
      stream.close();
      setPublished((last) => ({ ...last, key: '' }));
    };
  }, [key]);
  const state = published.key === key ? published.state : LOADING;
  const known = [...containers, ...useSeenContainers(state)];
  const onlyPod = scopes.length === 1 ? scopes[0]!.pod : undefined;
  const hasSidecars = [...Map.groupBy(known, ({ pod }) => pod)].some(
    ([pod, own]) => pod && new Set(own.map(({ container }) => container)).size > 1,
  );
  const look = {
    highlight: filter.isRegex ? '' : filter.search,
    isRaw,
    showsPod: !onlyPod && !filter.pod,
    showsContainer: hasSidecars && !filter.container,
  };
  const top = state.hasOlder && (
    <div className="log-top">
      {tail === FIRST_LINES ? (
        <Button size="small" onClick={() => setTail(timelineLimits.rows)}>
          Load older lines
        </Button>
      ) : (
        'Search or download to see older lines.'
      )}
    </div>
  );
  const clear = <Button onClick={() => setFilter(NO_FILTER)}>Clear filters</Button>;
  const isFiltered = Boolean(filter.search || filter.pod || filter.container || filter.attempt);
  return (
    <div className="log-viewer" aria-busy={state.isLoading}>
      <LogToolbar
        filter={filter}
        onFilter={(change) => setFilter((last) => ({ ...last, ...change }))}
        known={known}
        onlyPod={onlyPod}
        isRaw={isRaw}
        onRaw={setRaw}
        download={() => downloadLogs(paths, name)}
      />
      {state.failures.length > 0 && <SilentNodes failures={state.failures} />}
      {state.error && state.rows.length > 0 && <ErrorNotice title="New lines may be missing" error={state.error} />}
      {state.rows.length > 0 ? (
        <LogList key={key} state={state} look={look} top={top} />
      ) : state.error ? (
        <ErrorState title="Could not read the log" error={state.error} />
      ) : state.isLoading ? (
        <Loading label="Searching" />
      ) : (
        <Empty icon="logs" title={isFiltered ? 'No lines match' : 'No lines yet'} action={isFiltered && clear}>
          New lines appear here as they are written.
        </Empty>
      )}
    </div>
  );
}

/** Remembers containers across searches, so that choosing a pod does not remove the other choices. */
function useSeenContainers({ containers }: LogState): readonly KnownContainer[] {
  const [seen] = useState(() => new Map<string, KnownContainer>());
  return useMemo(() => {
    for (const { pod, container, attempt } of containers) {
      const key = `${pod}/${container}`;
      if (pod) seen.set(key, { pod, container, attempt: Math.max(attempt, seen.get(key)?.attempt ?? 0) });
      if (seen.size > KNOWN_MAX) seen.delete(seen.keys().next().value!);
    }
    return [...seen.values()];
  }, [containers, seen]);
}

function SilentNodes({ failures }: { failures: readonly NodeFailure[] }): ReactElement {
  const names = failures.slice(0, NODES_NAMED_MAX).map(({ node }) => node);
  const more = failures.length > names.length ? ` and ${failures.length - names.length} more` : '';
  return (
    <Notice tone="warning" title={`Lines from ${plural(failures.length, 'node')} may be missing`}>
      <Text>{`${names.join(', ')}${more}: ${failures[0]!.message}`}</Text>
    </Notice>
  );
}
