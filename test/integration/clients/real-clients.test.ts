/**
 * Real Kubernetes clients against Troupe. `test/integration/kubectl/cluster-kubectl.test.ts` runs them again over NATS and
 * Redis.
 */
import './drivers/client-node.js';
import './drivers/client-go.js';
import './drivers/helm.js';
import './drivers/proxies.js';
