/**
 * Repeats the test of every route over NATS and Redis, with two hosts, a gateway and an agent as separate processes.
 */
import '../../harness/cluster/in-cluster-setting.js';
import './every-route.test.js';
