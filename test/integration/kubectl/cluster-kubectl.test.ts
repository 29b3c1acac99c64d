/**
 * Some client suites again, against separate processes over NATS and Redis: two hosts, a gateway and an agent.
 * `npm run check -- cluster` runs more of them in this way.
 */
import '../../harness/cluster/in-cluster-setting.js';
import './kubectl-apply.test.js';
import './kubectl-custom.test.js';
import './kubectl-limits.test.js';
import './kubectl-top.test.js';
import '../clients/real-clients.test.js';
import './kubectl-claims.test.js'; // Must be last: it removes the default StorageClass.
