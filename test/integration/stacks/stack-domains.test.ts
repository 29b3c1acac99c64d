/** Domains of stacks on simulated nodes. The `acme` check has real containers and certificates. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse, stringify } from 'yaml';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';

const on = await onCluster({ nodes: 1 });

const site = (...domains: string[]) => ({ services: { web: { image: 'app:1', 'x-troupe': { domains, port: 80 } } } });

function cliWith(troupe: { kubeconfig: string; dataDirectory: string }, name: string, token: string): StackCli {
  const config = parse(readFileSync(troupe.kubeconfig, 'utf8'));
  config.users[0].user = { token: token.trim() };
  const file = path.join(troupe.dataDirectory, `${name}.kubeconfig`);
  writeFileSync(file, stringify(config));
  return new StackCli(file);
}

on('a domain belongs to one stack until that drops it, and a missing add-on is reported', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl];
  const summary = await stack.deploy('first', site('a.example'));
  t.regex(summary, /^web: https:\/\/a\.example \(not ready\)$[^]*addon enable cert-manager[^]*not all of its domains/m);
  t.is((await k.in('first').get('deployment web')).spec.strategy.type, 'RollingUpdate');
  t.regex(await stack.deploy('first', site('a.example')), /^web +unchanged/m);
  t.regex(await stack.fails('deploy -c - second', site('a.example')), /served by Ingress first\/domain\.a\.example/);
  t.regex(await k.fails('get namespace second'), /NotFound/);
  t.regex(await stack.deploy('first', site()), /^Stack first is ready/m);
  await stack.deploy('second', site('a.example'));
  await stack.ok('rm second');
  t.regex(await k.fails('get namespace second'), /NotFound/);
});

on('a domain returns with its annotations after a removal, a change and a rollback', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('guarded')];
  const key = 'nginx.ingress.kubernetes.io/whitelist-source-range';
  const readRule = async (): Promise<unknown> => (await k.get('ingress domain.e.example')).metadata.annotations[key];
  await stack.deploy('guarded', site('e.example'));
  await k.ok(`annotate ingress domain.e.example ${key}=10.0.0.0/8`);
  t.regex((await stack.ok('rm --volumes guarded')).stdout, /Kept namespace .* ConfigMap\/kept\.domain\.e\.example/);
  await stack.deploy('guarded', site('e.example'));
  t.is(await readRule(), '10.0.0.0/8');
  t.regex(await stack.deploy('guarded', site('e.example')), /^web +unchanged/m);
  await stack.deploy('guarded', site('typo.example'));
  await stack.ok('rollback guarded');
  t.is(await readRule(), '10.0.0.0/8');
  await k.ok(`annotate ingress domain.e.example ${key}-`);
  await stack.ok('rm guarded');
  t.regex(await k.fails('get namespace guarded'), /NotFound/);
});

on('an editor learns that another namespace has the domain', async (t, { troupe }) => {
  await new StackCli(troupe.kubeconfig).deploy('holder', site('b.example'));
  await troupe.kubectl.ok('create namespace team');
  const k = troupe.kubectl.in('team');
  await k.ok('create serviceaccount ci');
  await k.ok('create rolebinding ci --clusterrole edit --serviceaccount team:ci');
  const stack = cliWith(troupe, 'team', await k.ok('create token ci'));
  t.regex(await stack.fails('deploy -c - -n team shop', site('b.example')), /An older Ingress serves b\.example/);
  t.regex(await stack.deploy('-n team shop', site('c.example')), /cert-manager is not installed/);
});

on('only a stack with a domain needs permissions for Ingresses', async (t, { troupe }) => {
  await troupe.kubectl.ok('create namespace narrow');
  const k = troupe.kubectl.in('narrow');
  const rules = [
    { apiGroups: ['', 'apps', 'batch'], resources: ['*'], verbs: ['*'] },
    { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['*'] },
    { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['get', 'create', 'update', 'delete'] },
  ];
  await k.apply({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'Role', metadata: { name: 'ci' }, rules });
  await k.ok('create serviceaccount ci');
  await k.ok('create rolebinding ci --role ci --serviceaccount narrow:ci');
  const stack = cliWith(troupe, 'narrow', await k.ok('create token ci'));
  await stack.deploy('-n narrow plain', site());
  t.regex(await stack.fails('deploy -c - -n narrow plain', site('d.example')), /cannot patch resource "ingresses"/);
  await stack.ok('rm -n narrow plain');
});
