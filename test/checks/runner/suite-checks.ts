import { slowTests } from '../../../tools/test-runner/test-suites.js';
import { type Check, tests } from './check.js';

export const suiteChecks: readonly Check[] = [
  {
    name: 'integration',
    about:
      'Every test file that `npm test` leaves out: integration, conformance, browser and others. CI runs it. It skips the tests that belong to other checks, so it is never complete',
    run: tests(...slowTests()),
    partsNeed: ['root', 'Docker', 'Go', 'Helm 4'],
    covers: ['.'],
    minutes: 60,
  },
  {
    name: 'long',
    about: 'All test files, or those given, with the long form of every sweep',
    run: tests(),
    env: { TROUPE_TEST_LONG: '1' },
    partsNeed: ['root', 'Docker', 'Go', 'Helm 4'],
    covers: ['test/harness/test-size.ts'],
    minutes: 120,
    short: { minutes: 3, args: ['test/integration/fuzz', 'test/reference/oracle'] },
  },
  {
    name: 'cluster',
    about: 'The kubectl, bad-input and Docker tests against a multi-process cluster',
    run: tests(
      'test/integration/kubectl/kubectl-custom.test.ts',
      'test/integration/kubectl/kubectl-apply.test.ts',
      'test/integration/kubectl/kubectl-get.test.ts',
      'test/integration/kubectl/kubectl-write.test.ts',
      'test/integration/kubectl/kubectl-rollout.test.ts',
      'test/integration/kubectl/kubectl-scheduling.test.ts',
      'test/integration/kubectl/kubectl-cluster.test.ts',
      'test/integration/api/resource-claims.test.ts',
      'test/integration/api/bad-input.test.ts',
      'test/integration/containers/docker-streams.test.ts',
      'test/integration/containers/docker-pods.test.ts',
      'test/integration/clients/real-clients.test.ts',
    ),
    env: { TROUPE_TEST_SETTING: 'cluster' },
    partsNeed: ['Docker', 'Go', 'Helm 4'],
    covers: ['bus', 'features', 'gateway', 'runtime', 'server/cluster'],
    minutes: 5,
  },
  {
    name: 'mutations',
    about:
      'Removes each safety rule in turn; a simulation or test must detect every removal. `--only TEXT` selects rules by name or path',
    run: ['test/simulation/simulate.ts', '--mutations'],
    covers: [
      'actors',
      'admission',
      'bus',
      'features',
      'fleet/failover',
      'gateway',
      'node-agent',
      'runtime',
      'simulator',
    ],
    minutes: 60,
    short: { minutes: 1, args: ['--only', 'acknowledged before'] },
  },
];
