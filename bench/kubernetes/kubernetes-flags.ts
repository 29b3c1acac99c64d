/** Configures the Kubernetes components for a comparison: no rate limits and no node heartbeats. */
import type { ComponentFlags } from '../../test/harness/programs/kubernetes/control-plane.js';

/** Matches the concurrency of Troupe's controllers. */
const WORKERS = 16;
const CLIENT_CERTIFICATES = '--client-ca-file=ca.crt';
const NO_RATE_LIMIT = ['--kube-api-qps=10000', '--kube-api-burst=10000'];

/** The settings of controller-runtime 0.25's envtest. */
export const ENVTEST_FLAGS: ComponentFlags = {
  etcd: ['--unsafe-no-fsync=true'],
  'kube-apiserver': [
    CLIENT_CERTIFICATES,
    '--service-cluster-ip-range=10.0.0.0/24',
    '--disable-admission-plugins=ServiceAccount',
    '--allow-privileged=true',
  ],
};

export const THROUGHPUT_FLAGS: ComponentFlags = {
  'kube-apiserver': [
    CLIENT_CERTIFICATES,
    '--disable-admission-plugins=TaintNodesByCondition',
    '--enable-priority-and-fairness=false',
    '--max-requests-inflight=0',
    '--max-mutating-requests-inflight=0',
  ],
  'kube-controller-manager': [
    ...NO_RATE_LIMIT,
    '--controllers=*,-node-lifecycle-controller',
    `--concurrent-job-syncs=${WORKERS}`,
  ],
  'kube-scheduler': NO_RATE_LIMIT,
};
