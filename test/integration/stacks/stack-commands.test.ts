/** Compose's commands in a project's directory, on simulated nodes. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse, stringify } from 'yaml';
import type { ContainerSummary } from '../../../compose/deploy/stack-status.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';
import { aProject } from '../../harness/cluster/stack-project.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { until } from '../../harness/deadlines.js';

const on = await onCluster({ nodes: 1 });

const app = { image: 'app:1', restart: 'always' };
const script = {
  image: 'app:1',
  annotations: { 'simulated.troupe.dev/exit-after': '100ms', 'simulated.troupe.dev/log': 'migrated' },
};

const containersOf = async (stack: StackCli, ...services: string[]): Promise<ContainerSummary[]> =>
  JSON.parse((await stack.ok(['ps', '-o', 'json', ...services])).stdout);
const runningIn = async (stack: StackCli): Promise<string> =>
  (await containersOf(stack)).flatMap(({ service, state }) => (state === 'running' ? service : [])).join(' ');

on('every kind of service stops, starts and restarts in order, and `up` starts it too', async (t, { troupe }) => {
  const services = {
    db: { ...app, restart: 'no', annotations: { 'simulated.troupe.dev/exit-after': 'never' } },
    migrate: script,
    web: {
      ...app,
      depends_on: {
        db: { condition: 'service_started', restart: true },
        migrate: { condition: 'service_completed_successfully' },
      },
    },
    agent: { ...app, deploy: { mode: 'global' } },
  };
  const { stack } = aProject(troupe, 'shop', { services });
  await stack.ok('up --scale web=2');
  const migration = await containersOf(stack, 'migrate');
  t.regex((await stack.ok('stop')).stderr, /web: stopped[^]*db: stopped/);
  t.is(await runningIn(stack), '');
  await until(
    () => stack.ok('ls'),
    ({ stdout }) => /^shop .*stopped/m.test(stdout),
  );
  await stack.ok('stop web');
  await stack.ok('start web');
  t.is(await runningIn(stack), 'db web web');
  const before = await containersOf(stack, 'db', 'web');
  await stack.ok('restart db');
  const after = await containersOf(stack);
  t.false(after.some(({ pod, state }) => state === 'running' && before.some((old) => old.pod === pod)));
  t.deepEqual(await containersOf(stack, 'migrate'), migration);
  await stack.ok('start migrate');
  t.not((await containersOf(stack, 'migrate'))[0]!.pod, migration[0]!.pod);
  await stack.ok('stop');
  await stack.ok('up');
  t.is(await runningIn(stack), 'agent db web');
  t.notRegex(await troupe.kubectl.in('shop').ok('get deployments,daemonsets,jobs -o json'), /stopped/);
});

on('arguments select services, and an ambiguous one changes nothing', async (t, { troupe }) => {
  const services = { store: app, site: { ...app, depends_on: ['store'] }, debug: { ...app, profiles: ['tools'] } };
  const { stack } = aProject(troupe, 'blog', { services });
  t.regex(await stack.fails('up store'), /up -p store` for the stack, or .*up -p blog store` for the service/);
  await stack.ok('up -p blog store');
  await stack.ok('up debug');
  t.is(await runningIn(stack), 'debug store');
  t.regex(await stack.fails('down -v store'), /removes a whole stack/);
  t.regex(await aProject(troupe, 'other/blog', { services }).stack.fails('down -v'), /was deployed from/);
  await stack.ok('up -p store site');
  t.regex(await stack.fails('stop store'), /can mean a stack or a service/);
  t.regex((await stack.ok('down')).stdout, /^Deleted services: debug, store$/m);
});

on('a project does not take over another whose directory has the same name', async (t, { troupe }) => {
  const withVolume = (name: string) => ({
    services: { [name]: { ...app, volumes: ['data:/d'] } },
    volumes: { data: {} },
  });
  const [first, second] = ['a/infra', 'b/infra'].map((name) => aProject(troupe, name, withVolume('db')));
  const refusal = /belongs to the project in \S+a\/infra: pass -p/;
  await first!.stack.ok('up -d');
  t.regex(await second!.stack.fails('up -d'), refusal);
  t.regex(await aProject(troupe, 'c/infra', withVolume('pg')).stack.fails('up -d --remove-orphans'), refusal);
  t.regex(await second!.stack.fails('down -v'), /was deployed from/);
  await second!.stack.ok('up -d -p infra');
  rmSync(second!.directory, { recursive: true });
  await first!.stack.ok('up -d');
});

on('each CI job deploys the same stack from its own checkout', async (t, { troupe }) => {
  const checkOut = (job: string, repository: string) => {
    const { stack, directory } = aProject(troupe, `${job}/portal`, {
      services: { web: { ...app, image: `app:${job}` } },
    });
    mkdirSync(path.join(directory, '.git'));
    const remote = `[remote "origin"]\n\turl = https://job:token-${job}@git.test/${repository}.git\n`;
    writeFileSync(path.join(directory, '.git', 'config'), remote);
    return stack;
  };
  await checkOut('1', 'portal').ok('up -d');
  t.regex((await checkOut('2', 'portal').ok('up -d')).stderr, /this replaces service web/);
  t.regex(await checkOut('3', 'other').fails('up -d'), /belongs to the project/);
  await aProject(troupe, '4/portal', { name: 'portal', services: { web: app } }).stack.ok('up -d');
});

on(
  '`edit` may use the commands, but exec as another user needs more than exec',
  async (t, { k, namespace, troupe }) => {
    const { directory } = aProject(troupe, 'guest', {
      services: { web: app, tool: { ...script, profiles: ['tools'] } },
    });
    await k.ok('create serviceaccount user');
    const grant = (kind: string, role: string) =>
      k.ok(`create rolebinding ${role} --${kind} ${role} --serviceaccount ${namespace}:user`);
    await k.ok('create role exec --verb get,create --resource pods/exec');
    await Promise.all([grant('role', 'exec'), grant('clusterrole', 'view'), grant('clusterrole', 'edit')]);
    const config = parse(readFileSync(troupe.kubeconfig, 'utf8'));
    config.users[0].user = { token: (await k.ok('create token user')).trim() };
    const kubeconfig = path.join(directory, 'kubeconfig');
    writeFileSync(kubeconfig, stringify(config));
    const stack = new StackCli(kubeconfig, directory);
    for (const command of ['up', 'restart']) await stack.ok(`${command} -n ${namespace}`);
    t.regex((await stack.ok(`run --rm -n ${namespace} tool`)).stdout, /migrated/);
    const asRoot = `exec -u root -n ${namespace} web true`;
    t.regex(await stack.fails(asRoot), /a simulated node cannot exec with a user/);
    await k.ok('delete rolebinding edit');
    await stack.ok(`exec -n ${namespace} web true`);
    t.regex(await stack.fails(asRoot), /needs the permission to create pods/);
    await k.ok(`label namespace ${namespace} pod-security.kubernetes.io/enforce=restricted`);
    t.regex(await new StackCli(troupe.kubeconfig, directory).fails(asRoot), /violates PodSecurity "restricted/);
  },
);

on('a stack whose script has run once is ready, also after a restart', async (t, { troupe }) => {
  await aProject(troupe, 'seeded', { services: { seed: script } }).stack.ok('up');
  const elsewhere = new StackCli(troupe.kubeconfig);
  await elsewhere.ok('restart seeded');
  await until(
    () => troupe.kubectl.in('seeded').get('deployment seed'),
    ({ spec }) => spec.replicas === 0,
  );
  const listed = await until(
    () => elsewhere.ok('ls'),
    ({ stdout }) => !stdout.includes('not ready'),
  );
  t.regex(listed.stdout, /^seeded +seeded +ready/m);
});

on('--file selects the stack of any command, but never limits --volumes', async (t, { troupe }) => {
  const { stack, directory } = aProject(troupe, 'unnamed', { services: { web: app } });
  writeFileSync(path.join(directory, 'other.yaml'), stringify({ name: 'other', services: { api: app } }));
  await stack.ok('up -f other.yaml');
  t.regex((await stack.ok('ps -f other.yaml')).stdout, /api/);
  t.regex(await stack.fails('down -v -f other.yaml'), /all volumes of stack other, not only those of the file/);
  const { stdout, stderr } = await stack.ok('down -f other.yaml');
  t.regex(stdout, /^Deleted services: api$/m);
  t.notRegex(stderr, /deprecated/);
});

on('a deployment names the pause that keeps its pods from starting', async (t, { troupe }) => {
  const { stack, directory } = aProject(troupe, 'paused', { services: { web: app } });
  await stack.ok('up');
  await runTroupe(['k', '--kubeconfig', troupe.kubeconfig, 'rollout', 'pause', '-n', 'paused', 'deployment/web']);
  writeFileSync(path.join(directory, 'compose.yaml'), stringify({ services: { web: { ...app, image: 'app:2' } } }));
  t.regex(await stack.fails('up'), /is paused: `kubectl rollout resume`/);
});
