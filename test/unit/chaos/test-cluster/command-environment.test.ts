import test from 'ava';
import { commandEnvironment } from '../../../../chaos/test-cluster/command-environment.js';

const environmentOf = (given: NodeJS.ProcessEnv) => commandEnvironment(given, '/tmp/cluster/admin.kubeconfig');

test("settings that select another cluster are removed, and kubectl caches in the cluster's directory", (t) => {
  const others = { KUBECONFIG: '/own', KUBERNETES_MASTER: 'a', HELM_KUBECONTEXT: 'b', HELM_KUBEAPISERVER: 'c' };
  t.deepEqual(environmentOf({ ...others, USE_EXISTING_CLUSTER: 'false', HELM_DEBUG: '1' }), {
    HELM_DEBUG: '1',
    KUBECACHEDIR: '/tmp/cluster/kubectl-cache',
    KUBECONFIG: '/tmp/cluster/admin.kubeconfig',
    USE_EXISTING_CLUSTER: 'true',
  });
  t.like(environmentOf({ KUBECACHEDIR: '/own' }), { KUBECACHEDIR: '/own' });
});

test("behind a proxy, the cluster's address is added to the user's exceptions under both names", (t) => {
  const exceptionsOf = (given: NodeJS.ProcessEnv) => {
    const { NO_PROXY, no_proxy } = environmentOf(given);
    return [NO_PROXY, no_proxy];
  };
  const https_proxy = 'http://proxy.test:3128';
  t.deepEqual(exceptionsOf({ HTTPS_PROXY: '' }), [undefined, undefined]);
  t.deepEqual(exceptionsOf({ HTTPS_PROXY: https_proxy }), ['127.0.0.1', '127.0.0.1']);
  t.deepEqual(exceptionsOf({ https_proxy, NO_PROXY: 'a' }), ['a,127.0.0.1', 'a,127.0.0.1']);
  t.deepEqual(exceptionsOf({ https_proxy, NO_PROXY: 'a', no_proxy: 'b' }), ['a,127.0.0.1', 'b,127.0.0.1']);
  t.deepEqual(exceptionsOf({ https_proxy, no_proxy: '*' }), ['*', '*']);
});
