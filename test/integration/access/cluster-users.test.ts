/**
 * Repeats the tests of users and their certificates in a cluster where hosts sign and another process serves the API.
 */
import '../../harness/cluster/in-cluster-setting.js';
import '../kubectl/kubectl-certificates.test.js';
import './users.test.js';
