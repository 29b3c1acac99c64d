/** Writes an outage as an experiment for `troupe chaos run`, which fails while the weakness exists. Pure. */
import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { shellWord } from '../../schemas/text/shell-word.js';
import { isOutage, type Outcome, type Report } from '../../simulator/rehearsal/model/report.js';
import { findingsOf } from './report/findings.js';

/** The kinds that the check `ready` accepts. */
const KINDS = ['deployment', 'statefulset', 'daemonset', 'replicaset'];
/** Too short for a liveness probe with the default settings to restart a container. */
const DURATION = '15s';

/**
 * Maps a failure to faults in the workload's own pods: a drain deletes them, and a lost node cuts them off. Unlike
 * names, the workload and `--node '*'` still work after a fix has replaced and moved the pods.
 */
function faultsOf({ action, scenarios }: Report, outcome: Outcome): string[] {
  const target = outcome.workload.split('/').slice(1).join('/');
  if (action === 'drain') return outcome.lostPods.map(() => `kill ${target} --one`);
  const { nodes } = scenarios.find(({ outcomes }) => outcomes.includes(outcome))!;
  return [`isolate ${target} --node ${shellWord(nodes.length === 1 ? '*' : nodes.join(','))} --for ${DURATION}`];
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
    steps: faultsOf(report, outcome).map((fault) => ({ do: fault })),
  });
}
