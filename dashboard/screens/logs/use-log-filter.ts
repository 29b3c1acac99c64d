/** Where a log viewer keeps its filter: a screen in the URL, so that it can be shared, and the dock in memory. */
import { useState } from 'react';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { type LogFilter, NO_FILTER } from './log-query.js';

export type LogFilterState = readonly [LogFilter, (change: Partial<LogFilter>) => void];

export function useLocalLogFilter(initial: Partial<LogFilter>): LogFilterState {
  const [filter, setFilter] = useState({ ...NO_FILTER, ...initial });
  return [filter, (change) => setFilter((last) => ({ ...last, ...change }))];
}

export function useUrlLogFilter(): LogFilterState {
  const [search] = useQueryParam('search');
  const [regex] = useQueryParam('regex');
  const [pod] = useQueryParam('pod');
  const [container] = useQueryParam('container');
  const [attempt] = useQueryParam('run');
  return [{ search, isRegex: regex !== '', pod, container, attempt }, setUrlLogFilter];
}

export function setUrlLogFilter({ isRegex, attempt, ...texts }: Partial<LogFilter>): void {
  setQueryParams({
    ...texts,
    ...(isRegex !== undefined && { regex: isRegex ? 'true' : '' }),
    ...(attempt !== undefined && { run: attempt }),
  });
}
