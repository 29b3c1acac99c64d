/** Selects runs, and describes their records as search results. Pure. */
import type { LogGap, LogOwner, LogRecord, LogRun } from '../../../schemas/logs/log-run.js';
import type { LineFilter, NodeSearchItem, RunSelector } from '../../../schemas/logs/log-search.js';
import { compileScope } from '../../../schemas/messages/node-queries.js';
import { compileLabelSelector } from '../../../schemas/meta/label-selector.js';
import { parseEvent } from './line-scanner.js';
import { copyNameOf } from '../../../schemas/federation/site-copies.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';

/** In a namespace for sites, a workload's pods belong to its copies. */
function isOwnedBy({ owners = [], labels }: LogRun, owner: LogOwner): boolean {
  const site = labels?.[SITE_LABEL];
  const names = site ? [owner.name, copyNameOf(owner.name, site)] : [owner.name];
  return owners.some(({ kind, name }) => kind === owner.kind && names.includes(name));
}

export function compileRunSelector(selector: RunSelector): (run: LogRun) => boolean {
  const { source, pods, podUid, owner, container, attempt } = selector;
  const isInScope = compileScope(selector.scope);
  const hasLabels = compileLabelSelector(selector.labelSelector ?? '');
  return (run) => {
    if (run.source !== source) return false;
    if (source === 'events') return true; // The scanner selects Events one by one.
    if (source === 'system') return container === undefined || run.container === container;
    if (!isInScope(run)) return false;
    if (run.pod === '') return true; // It stands for pods of the namespace that the archive has forgotten.
    return (
      (pods?.includes(run.pod) ?? true) &&
      (podUid === undefined || run.podUid === podUid) &&
      (container === undefined || run.container === container) &&
      (attempt === undefined || run.attempt === attempt) &&
      (!owner || isOwnedBy(run, owner)) &&
      hasLabels(run.labels)
    );
  };
}

/** Whether a time range, whose end is inclusive, may have lines that the filter lets through. */
export const overlaps = (range: { readonly since: string; readonly until: string }, { since, until }: LineFilter) =>
  (since === undefined || range.until >= since) && (until === undefined || range.since < until);

export function lineItem(run: LogRun, { time, stream, text, isPartial }: LogRecord): NodeSearchItem {
  const { pod, podUid, container, attempt } = run;
  const namespace = run.source === 'events' ? (parseEvent(text)?.namespace ?? '') : run.namespace;
  return { kind: 'Line', namespace, pod, podUid, container, attempt, time, stream, text, isPartial };
}

export function gapItem(run: LogRun, { reason, since, until, lines }: LogGap): NodeSearchItem {
  const { namespace, pod, podUid, container, attempt } = run;
  // The number of lost Events would tell a user about other namespaces.
  const count = run.source === 'events' ? undefined : lines;
  return { kind: 'Gap', namespace, pod, podUid, container, attempt, reason, since, until, lines: count };
}
