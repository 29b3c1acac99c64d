/** The mutations of migrations. The simulation of migrations must detect each. */
import type { Mutation } from '../mutations.js';

const STEPS = 'migrations/steps/run-steps.js';
const OBJECTS = 'server/control-plane/object-migration.js';

export const migrationMutations: readonly Mutation[] = [
  {
    name: 'a step is recorded before it has run',
    module: STEPS,
    find: 'await step.run(context);',
    replace: "await context.store.putRecordIfAbsent(record, Buffer.from('early')); await step.run(context);",
  },
  {
    name: 'a recorded step runs again',
    module: STEPS,
    find: 'await context.store.getRecord(record)',
    replace: 'false',
  },
  {
    name: 'a repeated step fails on its own result',
    module: 'migrations/steps/access-rules.js',
    find: '!(error instanceof AlreadyExistsError)',
    replace: 'true',
  },
  {
    name: 'kube-system is annotated before the migration has seen it',
    module: OBJECTS,
    find: 'await runSteps(objectSteps, this.deps);',
    replace: 'await this.#restoreAnnotation(); await runSteps(objectSteps, this.deps);',
  },
  {
    name: 'an annotation that another gateway removes stays away',
    module: OBJECTS,
    find: 'key === ENFORCED.namespace',
    replace: 'false',
  },
  {
    name: 'a replace of kube-system removes the annotation',
    module: 'admission/plugins/keep-enforced-annotation.js',
    find: 'isRemoved ?',
    replace: 'false ?',
  },
];
