/** `rehearse weakest` agrees with the other questions, and its advice is safe. */
import test from 'ava';
import { applyStep } from '../../../chaos/rehearse/apply/apply-step.js';
import { reportLines } from '../../../chaos/rehearse/report/text-report.js';
import { nodeStep } from '../../../chaos/rehearse/steps.js';
import type { Question } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { isOutage, type Report, type Weakness } from '../../../simulator/rehearsal/model/report.js';
import { RehearsalThread } from '../../../simulator/rehearsal/rehearsal-thread.js';
import { SeededRandom } from '../../../simulator/world/seeded-random.js';
import {
  aBudget,
  anApp,
  anObject,
  type App,
  aPriorityClass,
  aVolume,
  HOST,
  mounting,
  selectorOf,
  ZONE,
} from '../../harness/fixtures/rehearsal-manifests.js';
import { SettledCluster } from '../../harness/stage/settled-cluster.js';

const thread = new RehearsalThread(new URL('../../../bundle/rehearsal-worker.js', import.meta.url));
test.after.always(() => thread.close());

const ask = ({ source }: SettledCluster, question: Question) =>
  thread.rehearse({ copy: source.copy, question, seed: 1 });
const weakest = (cluster: SettledCluster) => ask(cluster, { action: 'weakest', failures: 1 });
const hit = (cluster: SettledCluster, action: 'lose' | 'drain', ...nodes: string[]) =>
  ask(cluster, nodeStep(cluster.source.copy, action, nodes));
const textOf = (report: Report) => reportLines(report).join('\n');
const nameOf = ({ workload }: { workload: string }) => workload.split('/')[2]!;
const fixesOf = ({ weaknesses }: Report) => Object.fromEntries(weaknesses!.map((it) => [nameOf(it), it.fix]));
const avoiding = (app: string): App['pod'] => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: HOST, labelSelector: selectorOf(app) }],
    },
  },
});

test.serial('a workload is down with fewer pods than its budget needs', async (t) => {
  const cluster = new SettledCluster(4);
  cluster.run('raft', [0, 1, 3], { kind: 'StatefulSet' });
  cluster.add(aBudget('raft', { maxUnavailable: 1 }));
  t.regex(textOf(await weakest(cluster)), /do harm.*Losing zone a: stays down \(1 left; budget raft needs 2\)/s);
  t.regex(textOf(await hit(cluster, 'lose', 'n0', 'n3')), /raft +stays down/);
  t.is((await hit(cluster, 'drain', 'n0', 'n3')).verdict, 'safe');
  const scaled = applyStep(cluster.source, [anApp('raft', { kind: 'StatefulSet', replicas: 1 })], 'Scaling');
  t.is((await ask(cluster, scaled)).verdict, 'safe');
});

test.serial('a budget of several workloads counts their pods together', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('a', [0, 1]);
  cluster.run('b', [0, 2]);
  cluster.add(aBudget('all', { selector: {}, maxUnavailable: 1 }));
  const found = { result: 'down', failure: 'Losing node n0' };
  t.like((await weakest(cluster)).weaknesses, [found, found]);
});

test.serial('weakest lists the harm that is no outage, and does not say that it found none', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('raft', [0, 1, 2], { kind: 'StatefulSet' });
  const report = await weakest(cluster);
  t.is(report.verdict, 'safe');
  t.regex(textOf(report), /takes no workload down.*`lose` counts these as harm.*raft stays at 2 of 3/s);
});

test.serial('a workload that keeps data is never told to add replicas, and findings are grouped', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('set', [0], { kind: 'StatefulSet' });
  cluster.run('files', [0], { pod: mounting('files') });
  cluster.run('cache', [0], { container: { image: 'example.com/library/redis:7' } });
  cluster.run('own-build', [0], { container: { ports: [{ containerPort: 5432 }] } });
  cluster.run('disk', [0], { pod: { volumes: [{ name: 'a', csi: { driver: 'disk.example.com' } }] } });
  for (const name of ['web', 'api']) cluster.run(name, [1]);
  for (const object of aVolume('files', { hostPath: { path: '/a' } })) cluster.add(object);
  const report = await weakest(cluster);
  const { web, api, ...others } = fixesOf(report);
  for (const fix of [web, api]) t.regex(fix!, /run 2 replicas.*\(rehearsed\)/);
  t.is(Object.values(others).filter((fix) => /own replication/.test(fix!) && !/replicas/.test(fix!)).length, 5);
  t.is(textOf(report).match(/run 2 replicas/g)!.length, 1);
  t.regex(textOf(report), /^[^\n]*\n\n {2}shop.statefulset.set +Losing node n0: stays down/);
});

test.serial('a fix that fails in its rehearsal is not advised, and does not spoil the others', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('pinned', [0], { pod: { nodeSelector: { [ZONE]: 'a' } } });
  cluster.run('web', [1]);
  const { weaknesses } = await weakest(cluster);
  t.regex(weaknesses![0]!.fix!, /^add a node.*its pods stay together/);
  t.is(weaknesses![0]!.patch, undefined);
  t.like(weaknesses![1]!.patch, { spec: { replicas: 2 } });
});

test.serial('a webhook for new pods does not affect a workload that survives with the pods it has', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1]);
  const webhooks = [{ rules: [{ apiGroups: [''], resources: ['pods'], operations: ['CREATE'] }] }];
  cluster.add(anObject('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', { name: 'a' }, { webhooks }));
  const reports = [await weakest(cluster), await hit(cluster, 'drain', 'n0'), await hit(cluster, 'drain', 'n2')];
  t.deepEqual(
    reports.map(({ verdict }) => verdict),
    ['safe', 'unknown', 'safe'],
  );
});

test.serial('a workload that is changing elsewhere does not make a step unknown', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1]);
  cluster.run('growing', [2], { replicas: 2, pod: { nodeSelector: { [ZONE]: 'c' } } });
  t.is((await hit(cluster, 'drain', 'n0')).verdict, 'safe');
});

test.serial('the workloads that a run leaves out still take room, repel pods and are preempted', async (t) => {
  const drainWith = async (web: App, other: App, count = 1) => {
    const cluster = new SettledCluster(2);
    cluster.add(aPriorityClass());
    cluster.run('web', [0], web);
    cluster.run('other', Array(count).fill(1), other);
    return textOf(await hit(cluster, 'drain', 'n0'));
  };
  const container = { ports: [{ containerPort: 80, hostPort: 80 }] };
  t.regex(await drainWith({}, {}), /web +down for/);
  t.regex(await drainWith({ cpu: 2_000 }, { cpu: 1_100 }, 2), /stays down.*Insufficient cpu/s);
  t.regex(await drainWith({}, { cpu: 1 }, 110), /stays down.*Too many pods/s);
  t.regex(await drainWith({}, { pod: avoiding('web') }), /stays down.*anti-affinity/s);
  t.regex(await drainWith({ pod: avoiding('other') }, {}), /stays down.*anti-affinity/s);
  t.regex(await drainWith({ container }, { container }), /stays down.*free ports/s);
  t.regex(await drainWith({ cpu: 3_000, pod: { priorityClassName: 'high' } }, { cpu: 3_000 }), /other +stays down/);
});

function generateCluster(seed: number): SettledCluster {
  const [random, cluster] = [new SeededRandom(seed, 'cluster'), new SettledCluster(4)];
  const cpu = random.pick([50, 500]);
  for (const name of ['a', 'b', 'c', 'd']) {
    const nodes = Array.from({ length: random.between(1, 3) }, () => random.between(0, 3));
    cluster.run(name, nodes, { cpu, ...(random.chance(0.15) && { kind: 'StatefulSet' }) });
    if (random.chance(0.5)) cluster.add(aBudget(name, random.pick([{ maxUnavailable: 1 }, { minAvailable: '50%' }])));
  }
  return cluster;
}

test.serial('weakest, lose and drain agree on generated clusters', async (t) => {
  for (let seed = 1; seed <= 5; seed++) {
    const cluster = generateCluster(seed);
    const search = await weakest(cluster);
    const [down, lines] = [new Set<string>(), reportLines(search).join('\n')];
    for (const nodes of [['n0'], ['n1'], ['n2'], ['n3'], ['n0', 'n3']]) {
      const [lost, drained] = [await hit(cluster, 'lose', ...nodes), await hit(cluster, 'drain', ...nodes)];
      const outages = lost.scenarios[0]!.outcomes.filter(isOutage).map(nameOf);
      for (const name of outages) down.add(name);
      for (const it of drained.scenarios[0]!.outcomes.filter(isOutage))
        t.true(outages.includes(nameOf(it)), `seed ${seed}`);
      for (const { workload, effect } of lost.scenarios[0]!.outcomes)
        t.true(effect === 'recovers' || lines.includes(workload), `seed ${seed}: ${workload}`);
    }
    t.deepEqual(
      search.weaknesses!.filter(({ result }) => result === 'down').map(nameOf),
      [...down].sort(),
      `seed ${seed}`,
    );
  }
});

test.serial("a rollout that breaches a budget names the strategy, and does not spoil a fix's rehearsal", async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', Array(8).fill(0));
  cluster.add(aBudget('web', { minAvailable: 5 }));
  const strategy = { rollingUpdate: { maxUnavailable: 4 } };
  const upgrade = anApp('web', { replicas: 8, container: { image: 'app:2' }, spec: { strategy } });
  t.regex(textOf(await ask(cluster, applyStep(cluster.source, [upgrade], 'It'))), /do harm.*lower its maxUnavailable/s);
  cluster.objects.find(({ kind }) => kind === 'Deployment')!['spec'].strategy = strategy;
  t.regex(fixesOf(await weakest(cluster))['web']!, /\(rehearsed\)/);
});

test.serial('a new template with hostNetwork meets the host ports of other workloads', async (t) => {
  const cluster = new SettledCluster(1);
  cluster.run('other', [0], { container: { ports: [{ containerPort: 80, hostPort: 80 }] } });
  const added = anApp('web', { pod: { hostNetwork: true }, container: { ports: [{ containerPort: 80 }] } });
  t.regex(textOf(await ask(cluster, applyStep(cluster.source, [added], 'It'))), /do harm.*free ports/s);
});

test.serial('weakest finds that a lost pod is not admitted again, although there is room', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1], { pod: { serviceAccountName: 'deleted' } });
  t.regex(textOf(await weakest(cluster)), /web stays at 1 of 2/);
});

test.serial("the advice goes through a workload's autoscaler and Helm chart", async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0]);
  cluster.objects.find(({ kind }) => kind === 'Deployment')!.metadata.annotations!['meta.helm.sh/release-name'] = 'a';
  const spec = { scaleTargetRef: { kind: 'Deployment', name: 'web' } };
  cluster.add(anObject('autoscaling/v2', 'HorizontalPodAutoscaler', { name: 'a', namespace: 'shop' }, { spec }));
  const [{ fix, patch }] = (await weakest(cluster)).weaknesses as [Required<Weakness>];
  t.regex(fix, /autoscaler's minimum to 2 replicas.*Helm chart's values \(rehearsed\)/);
  t.notRegex(JSON.stringify(patch), /replicas/);
});
