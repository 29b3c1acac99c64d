/** Reads the last lines of a container for another report, such as that of a crash. */
import { ForbiddenError } from '../../schemas/errors.js';
import type { LogQuery, NodeSearchItem } from '../../schemas/logs/log-search.js';
import { authorizePods } from './pod-scope.js';
import { type QueryCall, querierOf } from './query-call.js';
import { stamp } from './stamp-lines.js';

export interface LoggedContainer {
  readonly node: string;
  readonly namespace: string;
  readonly pod: string;
  readonly podUid: string;
  readonly container: string;
  /** The restart count of the run. Absent for the newest lines of all runs. */
  readonly attempt?: number | undefined;
}

const TIMEOUT_MS = 3_000;
const LINE_LENGTH_MAX = 1_000;
const POD_LOGS = { verb: 'get', group: '', version: 'v1', resource: 'pods', subresource: 'log' };

/** Returns undefined if the caller may not read the pod's logs, or its node does not answer. */
export async function readLastLines(
  call: QueryCall,
  { node, namespace, pod, ...run }: LoggedContainer,
  count: number,
): Promise<string[] | undefined> {
  // The request's own decision stays in the audit log.
  const request = { ...call.request, audit: undefined };
  const attributes = { user: call.attributes.user, ...POD_LOGS, namespace, name: undefined };
  const scope = await authorizePods({ ...call, request, attributes }, [pod]).catch((error: unknown) => {
    if (error instanceof ForbiddenError) return undefined;
    throw error;
  });
  if (!scope) return undefined;
  const { podUid, container, attempt } = run;
  const query: LogQuery = {
    source: 'container',
    scope,
    podUid,
    container,
    attempt,
    tail: count,
    timeoutMs: TIMEOUT_MS,
  };
  const lines: string[] = [];
  const receive = (_: string, items: readonly NodeSearchItem[]) => {
    for (const item of stamp(node, items))
      if (item.kind === 'Line' && lines.length < count) lines.push(item.text.slice(0, LINE_LENGTH_MAX));
  };
  const failures = await querierOf(call).queryAll([node], { name: 'logs', request: () => query, receive }, TIMEOUT_MS);
  return failures.length === 0 ? lines : undefined;
}
