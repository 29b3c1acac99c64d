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
  const summary = await stack.deployUnready('first', site('a.example'));
  t.regex(summary, /^web: https:\/\/a\.example \(not ready\)$[^]*addon enable cert-manager[^]*first is deployed/m);
  t.is((await k.in('first').get('deployment web')).spec.strategy.type, 'RollingUpdate');
  t.regex(await stack.deployUnready('first', site('a.example')), /^web +unchanged/m);
  t.regex(await stack.fails('deploy -c - second', site('a.example')), /served by Ingress first\/domain\.a\.example/);
  t.regex(await k.fails('get namespace second'), /NotFound/);
  t.regex(await stack.deploy('first', site()), /^Stack first is ready/m);
  await stack.deployUnready('second', site('a.example'));
  await stack.ok('rm second');
  t.regex(await k.fails('get namespace second'), /NotFound/);
});

on('a domain returns with its annotations after a removal, a change and a rollback', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('guarded')];
  const key = 'nginx.ingress.kubernetes.io/whitelist-source-range';
  const readRule = async (): Promise<unknown> => (await k.get('ingress domain.e.example')).metadata.annotations[key];
  await stack.deployUnready('guarded', site('e.example'));
  await k.ok(`annotate ingress domain.e.example ${key}=10.0.0.0/8`);
  t.regex((await stack.ok('rm --volumes guarded')).stdout, /Kept namespace .* ConfigMap\/kept\.domain\.e\.example/);
  await stack.deployUnready('guarded', site('e.example'));
  t.is(await readRule(), '10.0.0.0/8');
  t.regex(await stack.deployUnready('guarded', site('e.example')), /^web +unchanged/m);
  await stack.deployUnready('guarded', site('typo.example'));
  await stack.ok('rollback guarded');
  t.is(await readRule(), '10.0.0.0/8');
  await k.ok(`annotate ingress domain.e.example ${key}-`);
  await stack.ok('rm guarded');
  t.regex(await k.fails('get namespace guarded'), /NotFound/);
});

on('an editor learns that another namespace has the domain', async (t, { troupe }) => {
  await new StackCli(troupe.kubeconfig).deployUnready('holder', site('b.example'));
  await troupe.kubectl.ok('create namespace team');
  const k = troupe.kubectl.in('team');
  await k.ok('create serviceaccount ci');
  await k.ok('create rolebinding ci --clusterrole edit --serviceaccount team:ci');
  const stack = cliWith(troupe, 'team', await k.ok('create token ci'));
  t.regex(await stack.fails('deploy -c - -n team shop', site('b.example')), /An older Ingress serves b\.example/);
  t.regex(await stack.deployUnready('-n team shop', site('c.example')), /cert-manager is not installed/);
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

const ALLOWED = 'nginx.ingress.kubernetes.io/allowlist-source-range';
const RATE = 'nginx.ingress.kubernetes.io/limit-rps';
const BODY_SIZE = 'nginx.ingress.kubernetes.io/proxy-body-size';

on('a new domain gets the access rules of its service, and no other annotation', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('office')];
  const annotationsOf = async (host: string) => (await k.get(`ingress domain.${host}`)).metadata.annotations;
  await stack.deployUnready('office', site('f.example'));
  await k.ok(`annotate ingress domain.f.example ${ALLOWED}=10.0.0.0/8 ${BODY_SIZE}=1m`);
  const output = await stack.deployUnready('office', site('f.example', 'g.example'));
  t.regex(output, /domain\.g\.example gets the access rules of domain\.f\.example/);
  t.like(await annotationsOf('g.example'), { [ALLOWED]: '10.0.0.0/8', [BODY_SIZE]: undefined });

  await stack.ok('rm office');
  await stack.deployUnready('office', site('h.example'));
  t.like(await annotationsOf('h.example'), { [ALLOWED]: '10.0.0.0/8' }, 'also after the stack was removed');
});

on('a domain that moves to a protected service gets its access rules', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('moving')];
  const file = (admin: string[], web: string[]) => ({
    services: { admin: site(...admin).services.web, web: site(...web).services.web },
  });
  await stack.deployUnready('moving', file(['i.example'], ['j.example', 'k.example']));
  await k.ok(`annotate ingress domain.i.example ${ALLOWED}=10.0.0.0/8`);
  await stack.deployUnready('moving', file(['i.example', 'j.example'], ['k.example']));
  t.is((await k.get('ingress domain.j.example')).metadata.annotations[ALLOWED], '10.0.0.0/8');
  t.is((await k.get('ingress domain.k.example')).metadata.annotations[ALLOWED], undefined);
});

on('domains with different access rules are reported, and a further one needs consent', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('mixed')];
  const [two, three] = [site('l.example', 'm.example'), site('l.example', 'm.example', 'n.example')];
  await stack.deployUnready('mixed', two);
  await k.ok(`annotate ingress domain.m.example ${ALLOWED}=10.0.0.0/8`);
  t.regex(await stack.deployUnready('mixed', two), /It lacks access rules of the Ingress domain\.m\.example/);
  t.regex(await stack.fails('deploy -c - mixed', three), /no service was changed.*different access rules.*--yes/);
  t.regex(await k.fails('get ingress domain.n.example'), /NotFound/);
  await stack.deployUnready('--yes mixed', three);
  t.is((await k.get('ingress domain.n.example')).metadata.annotations[ALLOWED], '10.0.0.0/8');
});

on('neither replacing an open domain with two nor moving a rate-limited one opens a service', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('grown')];
  const file = (admin: string[], web: string[]) => ({
    services: { admin: site(...admin).services.web, web: site(...web).services.web },
  });
  await stack.deployUnready('grown', file(['o.example', 'p.example'], ['q.example', 'r.example']));
  await k.ok(`annotate ingress domain.o.example ${ALLOWED}=10.0.0.0/8`);
  await k.ok(`annotate ingress domain.o.example ${RATE}=9`);
  await k.ok(`annotate ingress domain.p.example ${RATE}=9`);
  const grown = file(['o.example', 's.example', 't.example'], ['q.example', 'r.example']);
  t.regex(await stack.fails('deploy -c - grown', grown), /different access rules.*--yes/);
  await stack.deployUnready('--yes grown', grown);
  t.is((await k.get('ingress domain.s.example')).metadata.annotations[ALLOWED], '10.0.0.0/8');

  await k.ok(`annotate ingress domain.q.example ${RATE}=5`);
  const moved = file(['o.example', 's.example', 't.example', 'q.example'], ['r.example']);
  t.regex(await stack.fails('deploy -c - grown', moved), /different access rules.*--yes/);
  await stack.deployUnready('--yes grown', moved);
  t.is((await k.get('ingress domain.q.example')).metadata.annotations[ALLOWED], '10.0.0.0/8');
});

on('a domain that moves keeps neither a weaker value nor an exception to the rules', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('weaker')];
  const file = (admin: string[], web: string[]) => ({
    services: { admin: site(...admin).services.web, web: site(...web).services.web },
  });
  const allowedAt = async (host: string) => (await k.get(`ingress domain.${host}`)).metadata.annotations[ALLOWED];
  const satisfy = 'nginx.ingress.kubernetes.io/satisfy';
  await stack.deployUnready('weaker', file(['u.example'], ['v.example', 'w.example']));
  await k.ok(`annotate ingress domain.u.example ${ALLOWED}=10.0.0.0/8`);
  await k.ok(`annotate ingress domain.v.example ${ALLOWED}=0.0.0.0/0 ${satisfy}=any`);
  const moved = file(['u.example', 'v.example'], ['w.example']);
  t.regex(await stack.fails('deploy -c - --yes weaker', moved), /satisfy could weaken the access rules of domain\.u/);

  await k.ok(`annotate ingress domain.v.example ${satisfy}-`);
  t.regex(await stack.fails('deploy -c - weaker', moved), /no service was changed.*different access rules.*--yes/);
  t.is(await allowedAt('v.example'), '0.0.0.0/0');
  await stack.deployUnready('--yes weaker', moved);
  t.is(await allowedAt('v.example'), '10.0.0.0/8');
});
