/** Finds the Services that lose all ready endpoints of a port although their workloads stay up. Pure. */
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { containsLabels, formatLabels } from '../../../schemas/meta/label-selector.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { idOf } from '../model/cluster-copy.js';
import { type Doubt, type Doubts, doubt } from '../model/doubts.js';
import { type Effect, isOutage, type Outcome, worstFirst } from '../model/report.js';
import { templateOf } from '../model/templates.js';
import type { Run } from '../run/run.js';
import type { ServicePort } from '../run/service-ports.js';
import { readyOf, secondsBelow } from './timelines.js';

/** `workloads` are the outcomes of the same run. A Service gets the outcome of its worst port. */
export function judgeServices(run: Run, workloads: readonly Outcome[], doubts: Doubts): Outcome[] {
  const isExplained = (it: Outcome) => it.effect === 'deleted' || (isOutage(it) && it.ready.lowest === 0);
  const down = new Set(workloads.filter(isExplained).map(({ workload }) => workload));
  const outcomes = run.services.all
    .filter((entry) => !deepEqual(entry.before, entry.now) || !followsItsWorkloads(run, entry, down))
    .flatMap((entry) => judgePort(run, entry, doubts) ?? []);
  return [...Map.groupBy(outcomes.sort(worstFirst), ({ workload }) => workload).values()].map(([worst]) => worst!);
}

/**
 * Whether an unchanged port tells nothing new: its workloads are down themselves, or it selects a label that is not in
 * their templates, such as that of a leader or of one member. A run does not move such labels, so it is enough that a
 * pod could get them.
 */
function followsItsWorkloads(run: Run, { service, servedBefore, before }: ServicePort, down: Set<string>): boolean {
  return servedBefore.every(({ metadata }) => {
    const { id, object } = run.initial.workloads.byUid.get(metadata.uid)!;
    const labels = templateOf(object)?.metadata?.labels ?? {};
    if (down.has(id)) return true;
    if (!object || containsLabels(before!.selector, labels)) return false;
    const ofTemplate = Object.entries(before!.selector).filter(([name, value]) => labels[name] === value);
    return run.services.hasEndpoint(service, { ...before!, selector: Object.fromEntries(ofTemplate) });
  });
}

function judgePort(run: Run, entry: ServicePort, doubts: Doubts): Outcome | undefined {
  const { service, timeline, now } = entry;
  const ready = readyOf(timeline, entry.servedBefore.length);
  const selected = now ? run.services.selected(service, now) : [];
  const serving = selected.filter((pod) => run.state.isServing(pod));
  const outcomeOf = (effect: Effect, details: Partial<Outcome>): Outcome => {
    const none = { blocksDrain: false, causes: [], doubts: [], lostPods: [], selector: formatLabels(now?.selector) };
    return { workload: idOf(service), effect, ready, timeline, ...none, ...details };
  };
  if (ready.after === 0 && (ready.before > 0 || serving.length > 0))
    return outcomeOf('staysDown', { causes: [describeEmptyPort(entry, selected, serving)] });
  if (ready.before > 0 && ready.lowest === 0) {
    const causes = [`${portText(entry)} has no ready endpoint until a new pod is ready`];
    return outcomeOf('down', { causes, downSeconds: secondsBelow(timeline, 1) });
  }
  const open = doubts.raise(findPortDoubts(run, entry, selected, serving));
  return open.length > 0 ? outcomeOf('unknown', { doubts: open }) : undefined;
}

const portText = ({ port }: ServicePort): string => (port ? `its port ${port}` : 'it');

function describeEmptyPort(entry: ServicePort, selected: readonly Pod[], serving: readonly Pod[]): string {
  const { now } = entry;
  if (!now) return `${portText(entry)} is removed`;
  if (selected.length === 0) return `no pod matches its selector ${formatLabels(now.selector)}`;
  if (serving.length === 0) return 'none of its pods is ready';
  const wanted = `${now.target}/${now.protocol}`;
  return `${portText(entry)} has the targetPort ${wanted}, on which no pod is known to listen`;
}

function findPortDoubts(run: Run, entry: ServicePort, selected: readonly Pod[], serving: readonly Pod[]): Doubt[] {
  const { service, before, now } = entry;
  if (!now) return [];
  // An application or an operator may create or label such pods.
  if (selected.length === 0 && !deepEqual(before?.selector, now.selector))
    return [doubt('service', idOf(service), `no pod matches its selector ${formatLabels(now.selector)}`)];
  if (before && serving.length > 0 && serving.every((pod) => run.services.isAssumed(pod, now)))
    return [doubt('port', idOf(service), `its pods declare no ports, and may not listen on ${now.target}`)];
  return [];
}
