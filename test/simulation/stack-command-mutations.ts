/** Mutations of the guards of the everyday stack commands. */
import type { TestedMutation } from './tested-mutations.js';

const SIMULATED = 'integration/stacks/stack-commands';
const EXTRACT = { module: 'compose/operate/extract-untrusted.js', test: 'unit/compose/operate/extract-untrusted' };
const IMPORT = { module: 'compose/operate/import-volumes.js', test: 'integration/stacks/docker-stack-commands' };

export const stackCommandMutations: readonly TestedMutation[] = [
  { ...EXTRACT, name: 'stack cp writes through a link', find: 'await requireDirectory(located);', replace: '' },
  { ...EXTRACT, name: 'stack cp follows ..', find: "part === '..'", replace: 'false' },
  { ...IMPORT, name: 'a stack starts after an interrupted import', find: 'if (partial)', replace: 'if (false)' },
  {
    name: 'stack arguments are guessed',
    module: 'compose/operate/read-arguments.js',
    test: 'unit/compose/operate/read-arguments',
    find: "isProjectDeployed ? 'ambiguous'",
    replace: "isProjectDeployed ? 'service'",
  },
  {
    name: 'stack exec as root ignores Pod Security',
    module: 'admission/plugins/pod-security.js',
    test: SIMULATED,
    find: 'return checkExec(request);',
    replace: 'return;',
  },
  {
    name: 'stack exec as root needs only pods/exec',
    module: 'gateway/verbs/pod-streams.js',
    test: SIMULATED,
    find: 'settings?.user',
    replace: 'false',
  },
];
