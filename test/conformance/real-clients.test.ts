/**
 * Real Kubernetes clients against Troupe. `test/integration/cluster-kubectl.test.ts` runs them again over NATS and
 * Redis.
 */
import './clients/client-node.js';
import './clients/client-go.js';
import './clients/helm.js';
import './clients/proxies.js';
