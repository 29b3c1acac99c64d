/** Mutations of the rules that confine and end pod faults, and that keep a rehearsal from calling the unknown safe. */
import type { TestedMutation } from './tested-mutations.js';

const mutatorOf =
  (prefix: string, module: string, test: string) =>
  (name: string, find: string, replace: string): TestedMutation => ({
    name: `${prefix}: ${name}`,
    module,
    test,
    find,
    replace,
  });

const fault = mutatorOf('pod fault', 'features/pod-faults/node-faults.js', 'unit/features/pod-faults/node-faults');
/** Rehearsals run from a minified bundle, in which local variables have no stable names. */
const gap = mutatorOf('rehearsal', 'bundle/rehearsal-worker.js', 'unit/simulator/rehearsal-gaps');
const change = mutatorOf('rehearsal', 'bundle/rehearsal-worker.js', 'unit/simulator/rehearsal-changes');
const search = mutatorOf('rehearsal', 'bundle/rehearsal-worker.js', 'unit/simulator/rehearsal-search');
const manifest = (file: string) =>
  mutatorOf('rehearsal', `chaos/rehearse/apply/${file}.js`, 'unit/simulator/rehearsal-changes');
const operator = (file: string) => mutatorOf('operator', `chaos/operator/${file}.js`, 'unit/chaos/operator/judging');

export const chaosMutations = [
  fault('it strikes another pod', 'one.uid === uid &&', 'true ||'),
  fault('another namespace can end it', 'keyOfObject(one.pod) === pod', 'true'),
  fault('another namespace shares its record', 'const key = `${pod}', 'const key = uid + id || `${pod}'),
  fault("a thaw ends other pods' freezes", 'if (worker.uid === uid && ', 'if ('),
  fault('an abandoned one stays', 'void this.#end(key, tracked)', '{}'),
  fault('it outlasts a shutdown', '[...this.#faults].map', '[].map'),
  fault("a restarted agent does not end its predecessor's", 'await this.injector.removeUnknown(worker, id)', ''),
  fault('an ended one counts as in force', 'isActive() === false', 'isActive() === null'),
  fault('their number has no limit', '>= FAULTS_PER_POD_MAX', '< 0'),
  fault('a freeze does not wait for a start', 'worker.isStartingOrStopping', 'false'),
  gap('an unreadable type is ignored', '"some types could not be read")', '"")&&false'),
  gap('a webhook is ignored', '=>matchesHook(hook,write', '=>false&&(hook,write'),
  gap("a Secret's key is assumed to exist", 'if(this.#existing.has(entryText(', 'if(true||(entryText('),
  gap('another scheduler is ignored', 'doubt("scheduler"', 'false&&(""'),
  gap('other victims of a preemption are ignored', 'this.runDoubts.push(OTHER_VICTIMS)', '0'),
  gap('weakest ignores other victims', 'Math.max(this.preemptorPriority', 'Math.min(this.preemptorPriority'),
  gap('a finalizer is ignored', 'doubt("finalizer"', 'false&&(""'),
  gap('readiness gates are ignored', '"its readiness gates are not simulated")', '"")&&false'),
  gap('scheduling gates are ignored', '"its scheduling gates are not simulated")', '"")&&false'),
  gap('ResourceClaims are ignored', 'doubt("resource-claim"', 'false&&(""'),
  gap("a site's policies are ignored", 'doubt("site"', 'false&&(""'),
  change('Services are not judged', '...judgeServices(', '...(()=>[])('),
  change('a failure that shows only later is ignored', '?findLatentFailures(', '?(()=>[])('),
  change("an Ingress's backends are ignored", '[findBrokenBackends,', '['),
  change("Kubernetes replaces a StatefulSet's unready pod", ',findBlockedStatefulSets]', ']'),
  change('every node has every image and path', '...this.#nodes.findDoubts(', '...(()=>[])('),
  change('any pod can serve any Service', '=findUnjudgedServices(', '=(()=>[])('),
  change('a label that a NetworkPolicy selects is harmless', '...findPolicyDoubts(', '...(()=>[])('),
  manifest('predict-pods')('any memory limit starts', '6 * 2 ** 20', '0'),
  manifest('predict-pods')('a moved probe works', "? 'fails' : 'doubtful';\n}", "? 'works' : 'doubtful';\n}"),
  manifest('field-rules')('an untried field is not named', 'untried: names', 'untried: []'),
  search('a budget needs no pod', '=countNeededDuring(', '=(()=>0)('),
  search('a database is told to add a replica', 'if(keepsData(', 'if(false&&('),
  search('a fix is advised although it fails', 'new Set(findSurvivors(', 'new Set(((a,b,ids)=>ids)('),
  search('frozen pods take no room', ',...ballast]', ']'),
  search('frozen pods repel none', '=>interact(', '=>false&&('),
  search('frozen pods are never preempted', '&&mayPreemptFrozen)', '&&false)'),
  operator('judge/differences')('a masked value may be absent', 'wanted.has(path) && found.has(path) &&', ''),
  operator('judge/baseline')('runs may disagree about objects', 'if (disputed)', 'if (false)'),
  operator('judge/relations')('two random values may differ', '...learnEqualities(fields, states, masks), ', ''),
  operator('judge/relations')('a step need not change a time', " || value.includes('<time>')", ''),
  operator('judge/missed-step')('a miss excuses any absent condition', 'return isOfMissedStep &&', 'return'),
  operator('judge/missed-step')('a miss excuses any absent object', 'LEFT_BEHIND_KINDS.includes(kind)', 'kind'),
  operator('run/stalls')('a stall counts as silence', 'left - overlap', 'left'),
  operator('cases')('a creation can be missed', '!runs[0].steps[step].hasCreated', 'true'),
  operator('cases')('a write of one run is a case', 'Math.min(OCCURRENCES_MAX, ', 'Math.max('),
];
