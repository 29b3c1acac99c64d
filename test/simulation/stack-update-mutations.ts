/** Mutations of the rules that make a stack's updates safe. They run in a command, which no simulation includes. */
import type { TestedMutation } from './tested-mutations.js';

const inFile = (name: string, test = 'integration/stacks/stack-updates') => ({
  module: `compose/deploy/${name}.js`,
  test,
});
const LOCK = inFile('stack-lock', 'unit/compose/deploy/stack-lock');

export const stackUpdateMutations: readonly TestedMutation[] = [
  { ...LOCK, name: 'a stack command writes after it lost the lock', find: 'await this.#renew();', replace: ';' },
  { ...LOCK, name: 'a stack command takes a renewed lock', find: '!== seen?.version', replace: '&& !seen' },
  {
    ...inFile('roll-back-stack', 'unit/compose/deploy/rollback-guards'),
    name: 'a rollback guard lets unclaimed data go',
    find: 'losses.length > 0',
    replace: 'false',
  },
  {
    ...inFile('history-store', 'unit/compose/deploy/rollback-guards'),
    name: 'a rollback guard copies any kind',
    find: '.includes(content.kind)',
    replace: '.length',
  },
  {
    ...inFile('history-store', 'unit/compose/deploy/rollback-guards'),
    name: 'a stack deletes its damaged revision',
    find: 'this.withheld.slice(0, room)',
    replace: '[]',
  },
  {
    ...inFile('build-owners', 'unit/compose/deploy/old-builds'),
    name: 'a stack deletes a build that another cluster has deployed',
    find: 'isShared ||',
    replace: '',
  },
  {
    ...inFile('pull-first'),
    name: 'a stack is updated after a failed pull',
    find: 'failures.find(Boolean)',
    replace: 'undefined',
  },
  {
    ...inFile('safe-update'),
    name: 'a stack rolls back a service with data',
    find: '].some(writesData)',
    replace: '].length < 0',
  },
  {
    ...inFile('revisions'),
    name: 'a stack rolls back to a failed version',
    find: '!isWorking(name)',
    replace: 'false',
  },
  {
    ...inFile('safe-update', 'integration/stacks/stack-combinations'),
    name: 'a combined stack update records a start',
    find: '!step.isStart',
    replace: 'true',
  },
  {
    ...inFile('tied-services', 'integration/stacks/stack-combinations'),
    name: 'a combined stack update rolls back a peer with data',
    find: 'isAllowed(other)',
    replace: 'true',
  },
];
