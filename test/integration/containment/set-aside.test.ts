import test, { type ExecutionContext } from 'ava';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import {
  type DefectiveCluster,
  DEPLOYMENTS,
  deploymentOf,
  PODS,
  podOf,
  startSingle,
  startThreeHosts,
} from './defective-cluster.js';

const why = whyNoCluster();
const withHosts = (title: string, body: (t: ExecutionContext) => Promise<void>) =>
  why ? test.skip(`${title} (${why})`, body) : test.serial(title, body);

const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const STALL = 'deployment-controller stalled on "default/bad"';

async function containsLoop(t: ExecutionContext, cluster: DefectiveCluster, restart: () => Promise<void>) {
  await cluster.create(DEPLOYMENTS, deploymentOf('bad', 'controller.loop'));
  await cluster.isSetAside('bad');
  await cluster.deploy('good');
  const { restarts } = cluster;
  t.deepEqual([...new Set(restarts)], [STALL]);
  await restart();
  await cluster.deploy('later');
  const { stdout } = await runTroupe(['problems', '--kubeconfig', cluster.kubeconfig]).catch((failed) => failed);
  t.regex(stdout.replaceAll(/\s+/g, ' '), /deployment-controller has set aside default\/bad until it changes/);
  await cluster.label(`${DEPLOYMENTS}/bad`, '');
  await cluster.isAvailable('bad');
  t.deepEqual([await cluster.problems(), cluster.restarts], [[], []]);
  return restarts.length;
}

async function containsRequest(t: ExecutionContext, cluster: DefectiveCluster) {
  const send = () => cluster.send('GET', '/troupe/v1/problems?timeout=request.loop').catch(String);
  const refusal = await cluster.until('refused', async () => /the API has set aside .*/.exec(await send()));
  t.regex(refusal[0], /GET \/troupe\/v1\/problems by \S+ until 20.*stalled the control plane 2 times/);
}

test.serial('`troupe up` sets aside an object on which a controller loops, until it changes', async (t) => {
  const cluster = await startSingle(t);
  t.is(await containsLoop(t, cluster, () => cluster.troupe.crash()), 2);
});

withHosts('three hosts set aside an object on which a controller loops, and share that with gateways', async (t) => {
  const cluster = await startThreeHosts(t);
  const { all } = cluster;
  const restarts = await containsLoop(t, cluster, async () => {
    await Promise.all(all.hosts.map((host) => host.stop('SIGKILL')));
    for (const host of all.hosts) host.start();
    await all.ready();
  });
  t.log(`${restarts} restarts`);
  // On a slow machine, other hosts take over while the first still loops.
  t.true(restarts >= 2 && restarts <= all.hosts.length + 1);

  await containsRequest(t, cluster);
  await all.gateway.stop();
  all.gateway = all.role('gateway', 'other', ['--api', new URL(all.url).host]);
  await containsRequest(t, cluster);
  t.notRegex(all.gateway.output, /restarting/);
});

test.serial('a loop of microtasks, an uncaught exception and a kill for memory are attributed', async (t) => {
  for (const kind of ['microtasks', 'throw', 'memory']) {
    const cluster = await startSingle(t, kind === 'memory' ? { flags: [] } : {});
    await cluster.deploy('bad');
    const labelled = cluster.label(`${DEPLOYMENTS}/bad`, `controller.${kind}`);
    for (let i = 0; kind === 'memory' && i < 2; i++) {
      await cluster.troupe.ended();
      await cluster.troupe.crash();
    }
    await labelled;
    t.regex((await cluster.isSetAside('bad')).cause, kind === 'microtasks' ? /stalled.* 2 times/ : /crashed.* 2 times/);
    await cluster.troupe.stop();
  }
});

test.serial('a pod that stalls a view, a bidder or the agent is set aside alone, and can be deleted', async (t) => {
  const cluster = await startSingle(t);
  const pods = '/api/v1/namespaces/kube-public/pods';
  const places = { view: 'The view of pods', bidder: 'The scheduler', agent: 'The node agent' };
  for (const [place, component] of Object.entries(places)) {
    await cluster.create(pods, podOf(place, `${place}.pattern`));
    t.true((await cluster.isSetAside(place)).cause.startsWith(component));
    await cluster.deploy(`beside-${place}`);
    await cluster.send('DELETE', `${pods}/${place}`);
    await cluster.until('deleted', async () =>
      /not found/.test(await cluster.send('GET', `${pods}/${place}`).catch(String)),
    );
  }
  t.deepEqual([await cluster.problems(), cluster.restarts.length], [[], 6]);
});

test.serial('a policy that is set aside fails closed, in the namespace that stalled it', async (t) => {
  const cluster = await startSingle(t);
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }];
  const spec = { failurePolicy: 'Ignore', matchConstraints: { resourceRules }, validations: [{ expression: 'true' }] };
  const metadata = { name: 'guard', labels: { defect: 'policy.loop' } };
  await cluster.send('POST', `${ADMISSION}/validatingadmissionpolicies`, { metadata, spec });
  const binding = { metadata, spec: { policyName: 'guard', validationActions: ['Deny'] } };
  await cluster.send('POST', `${ADMISSION}/validatingadmissionpolicybindings`, binding);
  const write = () => cluster.send('POST', '/api/v1/namespaces/default/secrets', { metadata: { name: 'a' } });
  const refusal = /has set aside ValidatingAdmissionPolicy guard for namespace default until it changes/;
  await cluster.until('refused', async () => refusal.test(await write().catch(String)));
  await cluster.isSetAside('guard');
  await cluster.label(`${ADMISSION}/validatingadmissionpolicies/guard`, '');
  t.is((await write()).kind, 'Secret');
});

async function deletesWithoutControllers(t: ExecutionContext, cluster: DefectiveCluster) {
  await cluster.create(DEPLOYMENTS, deploymentOf('bad', 'controller.throw'));
  await cluster.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await cluster.create(PODS, podOf('bad', 'bidder.loop'));
  await cluster.until('reported', async () => (await cluster.problems('ControllersOff')).length);
  t.is((await cluster.send('DELETE', `${PODS}/bad`)).spec.nodeName, undefined);
  await cluster.send('DELETE', `${DEPLOYMENTS}/bad`);
  t.deepEqual(cluster.restarts, []);
}

test.serial('an object that stops every start can be deleted with --no-controllers', async (t) => {
  const first = await startSingle(t, { flags: ['--stall-limit', 'off'] });
  await first.deploy('good');
  await first.send('POST', DEPLOYMENTS, deploymentOf('bad', 'controller.throw')).catch(String);
  t.is((await first.troupe.ended()).code, 1);
  const data = first.troupe.dataDirectory;
  const second = await startSingle(t, { data, flags: ['--no-controllers'] });
  await deletesWithoutControllers(t, second);
  await second.troupe.stop();
  const third = await startSingle(t, { data });
  await third.deploy('later');
  await third.isAvailable('good');
  t.deepEqual(await third.problems('ControllersOff'), []);
});

withHosts('hosts serve the API with --no-controllers', async (t) => {
  await deletesWithoutControllers(t, await startThreeHosts(t, ['--no-controllers']));
});
