/** Mutations of the rules by which no namespace or node can hold a queue that others wait in. */
const mutate = (name: string, module: string, test: string, find: string, replace: string) => ({
  name: `shared queues: ${name}`,
  module: `${module}.js`,
  test: `unit/${test}`,
  find,
  replace,
});

const PULL_SLOTS = 'actors/controllers/workloads/image-pulls/pull-slots';
const PULL_TEST = 'actors/controllers/workloads/image-pulls/pull-decisions';

export const fairShareMutations = [
  mutate(
    "a namespace's slow keys occupy a controller",
    'runtime/reconcile/work-queue',
    'runtime/reconcile/work-queue',
    'this.#isHeldUp = true;',
    '',
  ),
  mutate(
    "a namespace's slow probes and scrapes occupy a node",
    'runtime/process/fair-limiter',
    'runtime/process/fair-limiter',
    'this.max + this.reserve',
    'this.max',
  ),
  mutate(
    'urgent tasks starve the others',
    'runtime/process/limiter',
    'runtime/process/limiter',
    'this.overtaken < OVERTAKEN_MAX',
    'true',
  ),
  mutate(
    "a namespace's slow names occupy DNS",
    'node-agent/dns/forwarder',
    'node-agent/dns/forwarder',
    'tryTake(party)',
    'tryTake()',
  ),
  mutate(
    'a namespace takes all slots for pulls',
    PULL_SLOTS,
    PULL_TEST,
    'this.#held(pod) >= this.#namespaceMax',
    'false',
  ),
  mutate('a node claims all slots for pulls', PULL_SLOTS, PULL_TEST, 'this.#couldHaveBeenGranted(holder)', 'true'),
  mutate('a team claims all slots of a site', PULL_SLOTS, PULL_TEST, 'ownThere.length < this.#siteShare', 'true'),
];
