/** Builds the requests of the log viewer. */
import { withQuery } from '../../api/request.js';

/** One search. `owner` is a kind and a name, such as `Deployment/web`. */
export interface LogScope {
  readonly namespace: string;
  readonly pod?: string;
  readonly owner?: string;
  readonly labelSelector?: string;
}

export interface LogFilter {
  readonly search: string;
  readonly isRegex: boolean;
  /** This and the next two are empty for all. */
  readonly pod: string;
  readonly container: string;
  readonly attempt: string;
}

export const NO_FILTER: LogFilter = { search: '', isRegex: false, pod: '', container: '', attempt: '' };

/** Plain text matches in any case. */
const patternOf = ({ search, isRegex }: LogFilter): string =>
  isRegex || search === '' ? search : `(?i)${search.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}`;

export function logPath(scope: LogScope, filter: LogFilter): string {
  const { container, attempt } = filter;
  const pod = scope.pod ?? filter.pod;
  return withQuery('/troupe/v1/logs', { ...scope, pod, container, attempt, pattern: patternOf(filter) });
}
