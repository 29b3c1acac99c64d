/**
 * Generates NetworkPolicies for the client and the endpoints of generated Services, with labels, namespaces and named
 * ports.
 */
import { aPolicyCluster, type PolicyCluster, type PolicyWords } from '../../reference/model/policy-cluster.js';
import { seededPick } from '../fixtures/any-fields.js';
import { ENDPOINT_PORTS, POD, POD_ENDPOINTS } from './generated-services.js';

const WORDS: PolicyWords = {
  addresses: [POD, ...POD_ENDPOINTS],
  // A rule for a Service's own port must not allow any traffic, and a range may start below the endpoints' ports.
  ports: [...ENDPOINT_PORTS, ...ENDPOINT_PORTS, 80, 8_900],
  protocols: ['TCP', 'TCP', 'TCP', 'UDP'],
  cidrs: ['10.200.0.0/16', '10.200.0.8/29', '10.200.0.11/32', '10.96.0.0/16', '192.0.2.0/24', '0.0.0.0/0'],
  exceptions: {
    '10.200.0.0/16': ['10.200.1.0/24', '10.200.0.12/32'],
    '10.200.0.8/29': ['10.200.0.10/31'],
    '192.0.2.0/24': ['192.0.2.96/28'],
    '0.0.0.0/0': ['10.200.0.0/24', '192.0.2.0/25'],
  },
};

export const generatedPolicies = (seed: number): PolicyCluster => aPolicyCluster(seededPick(seed), WORDS);
