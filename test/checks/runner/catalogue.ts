/** Every check, by its section in the manual. After a change, run `npm run docs:checks`. */
import type { Check } from './check.js';
import { apiChecks } from '../api/api-checks.js';
import { applicationChecks } from '../applications/application-checks.js';
import { faultChecks } from '../faults/fault-checks.js';
import { fleetChecks } from '../fleet/fleet-checks.js';
import { networkChecks } from '../network/network-checks.js';
import { nodeChecks } from '../node/node-checks.js';
import { observabilityChecks } from '../observability/observability-checks.js';
import { suiteChecks } from './suite-checks.js';

export const CATALOGUE: Readonly<Record<string, readonly Check[]>> = {
  'Test suites': suiteChecks,
  'API and extensions': apiChecks,
  'Control-plane faults': faultChecks,
  'Fleets and federation': fleetChecks,
  Networking: networkChecks,
  'Runtimes, storage and packages': nodeChecks,
  'Applications, Compose and Helm': applicationChecks,
  Observability: observabilityChecks,
};

export const CHECKS: readonly Check[] = Object.values(CATALOGUE).flat();
