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
  gap('an unreadable type is ignored', '"some types could not be read"', 'false'),
  gap('a webhook is ignored', 'this.#hooks.filter(', '[].filter('),
  gap("a Secret's key is assumed to exist", '!this.#existing.has(', 'false&&('),
  gap('another scheduler is ignored', '`its scheduler ', 'false&&`'),
  gap('other victims of a preemption are ignored', 'this.#runDoubts.add(OTHER_VICTIMS)', '0'),
  gap('weakest ignores other victims', 'Math.max(this.#preemptorPriority', 'Math.min(this.#preemptorPriority'),
  gap('a finalizer is ignored', '`its finalizer ', 'false&&`'),
  gap('readiness gates are ignored', '"its readiness gates are not simulated"', 'false'),
  gap('scheduling gates are ignored', '"its scheduling gates are not simulated"', 'false'),
  gap('ResourceClaims are ignored', '"its ResourceClaims are not simulated"', 'false'),
  gap("a site's policies are ignored", '"the policies of its site are not simulated"', 'false'),
];
