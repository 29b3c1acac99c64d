/** The NodeRestriction rules by resource type. Loaded on the first write by a node. */
import type { NodeRule } from './node-rule.js';
import { ownNode } from './own-node.js';
import { ownPods } from './own-pods.js';
import { claimStatus, ownCertificate, ownCsiNode, ownLease, ownSlices } from './own-records.js';
import { ownTokens } from './own-tokens.js';

export const NODE_WRITE_RULES: Readonly<Record<string, NodeRule>> = {
  pods: ownPods,
  nodes: ownNode,
  persistentvolumeclaims: claimStatus,
  serviceaccounts: ownTokens,
  'leases.coordination.k8s.io': ownLease,
  'csinodes.storage.k8s.io': ownCsiNode,
  'resourceslices.resource.k8s.io': ownSlices,
  'certificatesigningrequests.certificates.k8s.io': ownCertificate,
};
