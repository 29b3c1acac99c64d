/** Constrained impersonation: a user can impersonate another only for the permitted actions. */
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster();

check(
  'an account with constrained impersonation reads as bob only what its rules name',
  async (t, { k, namespace, troupe }) => {
    const rules = [
      {
        apiGroups: ['authentication.k8s.io'],
        resources: ['users'],
        resourceNames: ['bob'],
        verbs: ['impersonate:user-info'],
      },
      { apiGroups: [''], resources: ['configmaps'], verbs: ['impersonate-on:user-info:list'] },
    ];
    const name = `as-bob-${namespace}`;
    await k.apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name }, rules });
    await k.ok('create serviceaccount helper');
    await k.ok(`create clusterrolebinding ${name} --clusterrole=${name} --serviceaccount=${namespace}:helper`);
    await k.ok('create rolebinding bob --clusterrole=edit --user=bob');
    const token = (await k.ok('create token helper')).trim();
    const reach = ['--kubeconfig', '/dev/null', '--server', troupe.url, '--insecure-skip-tls-verify', '--token', token];
    t.regex(await k.ok(['get', 'configmaps', '--as', 'bob', ...reach]), /kube-root-ca/);
    t.regex(await k.fails(['get', 'configmaps', ...reach]), /User ".*:helper" cannot list resource "configmaps"/);
    t.regex(
      await k.fails(['get', 'secrets', '--as', 'bob', ...reach]),
      /User ".*:helper" cannot impersonate-on:user-info:list resource "secrets" in API group "" in the namespace/,
    );
    t.regex(
      await k.fails(['get', 'configmaps', '--as', 'joe', ...reach]),
      /cannot impersonate:user-info resource "users"/,
    );
    await k.ok(`delete clusterrole,clusterrolebinding ${name}`);
    const { status } = JSON.parse(
      await k.ok(['auth', 'whoami', '-o', 'json', '--as', 'bob', '--as-group', 'a, b', '--as-group', 'c']),
    );
    t.deepEqual(status.userInfo.groups, ['a, b', 'c', 'system:authenticated']);
  },
);
