/** The logs of pods or workloads, merged by time. New pods, restarted containers and deleted pods are included. */
import { type ReactElement, useEffect, useMemo, useState } from 'react';
import { type LogRow, timelineLimits } from '../../../schemas/dashboard/log-timeline.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import { resources } from '../../data/resource.js';
import { useObject } from '../../data/use-object.js';
import { Button } from '../../ui/button.js';
import { Empty, ErrorNotice, ErrorState, Loading, Notice } from '../../ui/states.js';
import { plural, Text } from '../../ui/text.js';
import { downloadLogs } from './download-logs.js';
import { LogList } from './log-list.js';
import { logPath, type LogScope, NO_FILTER } from './log-query.js';
import { LOADING, type LogState, LogStream } from './log-stream.js';
import { containersOf, type KnownContainer } from './log-runs.js';
import { LogToolbar } from './log-toolbar.js';
import type { LogFilterState } from './use-log-filter.js';
import './logs.css';

interface LogViewerProps {
  /** Names the downloaded file. Give the viewer a `key` that changes with its scopes. */
  readonly name: string;
  readonly scopes: readonly LogScope[];
  /** Offered as choices even if they have logged nothing recently. */
  readonly containers?: readonly KnownContainer[];
  readonly filterState: LogFilterState;
}

const FIRST_LINES = 1_000;
const KNOWN_MAX = 2_000;
const NODES_NAMED_MAX = 5;
const SEARCH_HINT =
  'The search reads each line as the container wrote it, with its JSON syntax, escapes and color codes. Search for a single word, or choose Raw JSON to see the lines.';

export function LogViewer({ name, scopes, containers = [], filterState }: LogViewerProps): ReactElement {
  const [filter, changeFilter] = filterState;
  const [isRaw, setRaw] = useState(false);
  const paths = scopes.map((scope) => logPath(scope, filter));
  /** Set once the reader has asked for older lines. The row was the first one of this search at that time. */
  const [older, setOlder] = useState<{ readonly search: string; readonly before: LogRow }>();
  const readingAt = older?.search === paths.join(' ') ? older.before : undefined;
  const tail = readingAt ? timelineLimits.rows : FIRST_LINES;
  const key = `${tail} ${paths.join(' ')}`;
  const [published, setPublished] = useState({ key, state: LOADING });
  useEffect(() => {
    const stream = new LogStream(paths, tail, (state) => setPublished({ key, state }));
    return () => {
      stream.close();
      setPublished((last) => ({ ...last, key: '' }));
    };
  }, [key]);
  // The reader's place can be found only among all the older lines.
  const isCurrent = published.key === key && !(readingAt && published.state.isLoading);
  const state = isCurrent ? published.state : LOADING;
  const chosenPod = useObject(filter.pod ? resources.pods : undefined, scopes[0]?.namespace, filter.pod).data;
  const known = [...containers, ...(chosenPod ? containersOf(chosenPod) : []), ...useSeenContainers(state)];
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
        <Button size="small" onClick={() => setOlder({ search: paths.join(' '), before: state.rows[0]! })}>
          Load older lines
        </Button>
      ) : (
        'Search or download to see older lines.'
      )}
    </div>
  );
  const clear = <Button onClick={() => changeFilter(NO_FILTER)}>Clear filters</Button>;
  const isFiltered = Boolean(filter.search || filter.pod || filter.container || filter.attempt);
  return (
    <div className="log-viewer" aria-busy={state.isLoading}>
      <LogToolbar
        filter={filter}
        onFilter={changeFilter}
        known={known}
        onlyPod={onlyPod}
        isRaw={isRaw}
        onRaw={setRaw}
        download={() => downloadLogs(paths, name)}
      />
      {state.failures.length > 0 && <SilentNodes failures={state.failures} />}
      {state.error && state.rows.length > 0 && <ErrorNotice title="New lines may be missing" error={state.error} />}
      {state.rows.length > 0 ? (
        <LogList key={key} state={state} look={look} top={top} startAt={readingAt} />
      ) : state.error ? (
        <ErrorState title="Could not read the log" error={state.error} />
      ) : state.isLoading ? (
        <Loading label="Searching" />
      ) : (
        <Empty icon="logs" title={isFiltered ? 'No lines match' : 'No lines yet'} action={isFiltered && clear}>
          {filter.search ? SEARCH_HINT : 'New lines appear here as they are written.'}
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
