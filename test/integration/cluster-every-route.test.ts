/** Every route again, over NATS and Redis with two hosts, a gateway and an agent as processes of their own. */
import '../harness/in-cluster-setting.js';
import './every-route.test.js';
