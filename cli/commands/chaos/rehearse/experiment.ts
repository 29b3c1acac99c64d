/** Writes an outage as an experiment for `troupe chaos run`, which fails while the weakness exists. Pure. */
import { yamlText } from '../../../../schemas/openapi/yaml-text.js';
import { isOutage, type Outcome, type Report } from '../../../../simulator/rehearsal/model/report.js';
import { findingsOf } from './text-report.js';

/** The kinds that the check `ready` accepts. */
const KINDS = ['deployment', 'statefulset', 'daemonset', 'replicaset'];

/** Maps the loss of nodes to faults in the workload's own pods. Unlike names, a selector still works after a fix. */
function faultsOf({ lostPods, selector }: Outcome): string[] {
  const isUsable = selector.includes('=') && !selector.includes(' ');
  return lostPods.map((name) => `kill pod ${isUsable ? selector : name}`);
}

/** Without `workload`, it takes the first suitable finding. Returns undefined if there is none. */
export function formatExperiment(report: Report, workload?: string): string | undefined {
  const outages = findingsOf(report)
    .flatMap(({ outcome }) => outcome ?? [])
    .filter((it) => isOutage(it) && it.lostPods.length === it.ready.before)
    .filter((it) => KINDS.includes(it.workload.split('/')[1]!));
  if (outages.length === 0) return undefined;
  const outcome = outages.find((it) => it.workload === (workload ?? it.workload));
  if (!outcome)
    throw new Error(`no experiment can confirm an outage of ${workload}: try --workload ${outages[0]!.workload}`);
  const [namespace, kind, name] = outcome.workload.split('/');
  return yamlText({
    name: `${kind}/${name} survives the loss of ${outcome.lostPods.length} of its pods`,
    namespace,
    steadyState: [{ ready: `${kind}/${name}`, atLeast: 1 }],
    steps: faultsOf(outcome).map((fault) => ({ do: fault })),
  });
}
