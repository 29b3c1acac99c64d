/** Formats the results of a log search. Everything in them is untrusted. Pure. */
import { type ArchivedEvent, gapCauses } from '../../../schemas/logs/log-run.js';
import type { FoundGap, FoundLine } from '../../../schemas/logs/log-search.js';
import type { NodeFailure } from '../../../schemas/messages/node-queries.js';
import type { LogsOptions } from './search-parameters.js';
import { plainLogLine } from '../../../server/process/plain-log-line.js';

function originOf(item: FoundLine | FoundGap, { allNamespaces, events, system }: LogsOptions): string {
  if (system || events) return `${item.node} ${item.container}`;
  const pod =
    item.pod === '' ? 'deleted pods' : `${item.pod} ${item.container}${item.attempt > 0 ? `#${item.attempt}` : ''}`;
  if (item.cluster) return `${item.cluster} ${pod}`;
  return allNamespaces ? `${item.namespace}/${pod}` : pod;
}

export function lineText(line: FoundLine, options: LogsOptions): string {
  const time = options.timestamps ? `${line.time} ` : '';
  if (options.events) return `${time || `${line.time.slice(0, 19)}Z `}${eventText(line.text, options)}`;
  const prefix = options.prefix ? `[${originOf(line, options)}] ` : '';
  return plainLogLine(`${time}${prefix}${line.text}`);
}

function eventText(text: string, { allNamespaces }: LogsOptions): string {
  const { namespace, object, type, reason, message, count } = JSON.parse(text) as ArchivedEvent;
  const about = `${allNamespaces ? `${namespace}/` : ''}${object.kind.toLowerCase()}/${object.name}`;
  return `[${about}] ${type} ${reason}: ${message}${count > 1 ? ` (x${count})` : ''}`;
}

export function gapText(gap: FoundGap, options: LogsOptions): string {
  const lines = gap.lines === undefined ? 'lines' : gap.lines === 1 ? '1 line' : `${gap.lines} lines`;
  const range = `from ${gap.since.slice(0, 19)}Z to ${gap.until.slice(0, 19)}Z`;
  return `Gap: [${originOf(gap, options)}] ${lines} ${range}: ${gapCauses[gap.reason] ?? gap.reason}`;
}

const NODES_NAMED_MAX = 20;

/** One line for each cause. */
export function failureLines(failures: readonly NodeFailure[]): string[] {
  return [...Map.groupBy(failures, ({ message }) => message)].map(([message, group]) => {
    const names = group.slice(0, NODES_NAMED_MAX).map(({ node }) => node);
    const more = group.length > names.length ? ` and ${group.length - names.length} more (-o json lists all)` : '';
    const noun = group[0]!.cluster ? 'member' : 'node';
    return `No complete reply from ${noun}${group.length === 1 ? '' : 's'} ${names.join(', ')}${more}: ${message}`;
  });
}
