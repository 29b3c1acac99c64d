/** The NodeRestriction rules by resource type. Loaded on the first write by a node. */
import type { NodeRule } from './node-rule.js';
import { checkNodeWrite } from './node-object-rule.js';
import { checkPodCertificateRequest } from './pod-certificate-rule.js';
import { checkPodWrite } from './pod-rules.js';
import {
  checkClaimStatusWrite,
  checkCsrWrite,
  checkCsiNodeWrite,
  checkLeaseWrite,
  checkResourceSliceWrite,
} from './resource-rules.js';
import { checkTokenRequest } from './token-rule.js';

export const NODE_WRITE_RULES: Readonly<Record<string, NodeRule>> = {
  pods: checkPodWrite,
  nodes: checkNodeWrite,
  persistentvolumeclaims: checkClaimStatusWrite,
  serviceaccounts: checkTokenRequest,
  'leases.coordination.k8s.io': checkLeaseWrite,
  'csinodes.storage.k8s.io': checkCsiNodeWrite,
  'resourceslices.resource.k8s.io': checkResourceSliceWrite,
  'certificatesigningrequests.certificates.k8s.io': checkCsrWrite,
  'podcertificaterequests.certificates.k8s.io': checkPodCertificateRequest,
};
