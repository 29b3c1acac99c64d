/** Mutations of the rules by which a stack's services behave as under Docker. */
import type { TestedMutation } from './tested-mutations.js';

const NAMES = { test: 'unit/node-agent/dns/stack-names' };
const LIFECYCLE = { test: 'unit/node-agent/pod/stack-lifecycle' };

export const stackServiceMutations: readonly TestedMutation[] = [
  {
    ...NAMES,
    name: 'stack services: a node returns an address that it does not forward',
    module: 'node-agent/dns/feed-records.js',
    find: 'this.routesServices()',
    replace: 'true',
  },
  {
    ...NAMES,
    name: 'stack services: a pod cannot bind to its own name',
    module: 'node-agent/dns/stack-names.js',
    find: '!isOwnPod(service, client)',
    replace: 'true',
  },
  {
    ...NAMES,
    name: 'stack services: an unhealthy pod gets connections beside a healthy one',
    module: 'networking/services/all-ports.js',
    find: 'serving ? 0 : 2',
    replace: '0',
  },
  {
    ...LIFECYCLE,
    name: 'stack services: a shutdown counts as completion',
    module: 'node-agent/pod/stack-lifecycle.js',
    find: '+ SHUTDOWN_MS',
    replace: '',
  },
  {
    ...LIFECYCLE,
    name: 'stack services: a container is ready at once',
    module: 'node-agent/pod/stack-lifecycle.js',
    find: '+ SETTLE_MS',
    replace: '',
  },
  {
    ...LIFECYCLE,
    name: 'stack services: a long run keeps the back-off',
    module: 'node-agent/pod/pod-containers.js',
    find: '>= HEALTHY_RUN_MS',
    replace: '>= Infinity',
  },
  {
    ...LIFECYCLE,
    name: 'stack services: one completed replica stops all',
    module: 'actors/node-links/record-completion.js',
    find: '.length < replicas',
    replace: '.length < 1',
  },
];
