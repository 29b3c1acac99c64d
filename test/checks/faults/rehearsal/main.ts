/**
 * The check `rehearsal`: rehearses a step on each generated cluster, performs it on Kubernetes, and compares the harm.
 * The arguments are the number of clusters and the first seed.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { formatCopy } from '../../../../chaos/rehearse/copy-file.js';
import { takeCopy } from '../../../../chaos/rehearse/take-copy.js';
import { ClusterClient } from '../../../../client/cluster-client.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { Progress } from '../../../../server/process/progress.js';
import { isOutage, type Report } from '../../../../simulator/rehearsal/model/report.js';
import { API_ONLY, LoopbackHost } from '../../../harness/programs/kubernetes/loopback-host.js';
import { findApiServer } from '../../../harness/programs/kubernetes/programs.js';
import { waitFor } from '../../../harness/deadlines.js';
import { type Case, generateCase } from './generate-case.js';
import { anObject, aPriorityClass } from '../../../harness/fixtures/rehearsal-manifests.js';
import { RealCluster } from './real-cluster.js';
import { runRehearse } from '../../../harness/cluster/run-rehearse.js';

/** Set inside the namespaces, to the PATH of Kubernetes' programs. */
const INSIDE = 'TROUPE_REHEARSAL_PROGRAMS';
const AGREEMENT_MIN = 0.9;
const progress = new Progress();
const [count = 50, first = 1] = process.argv.slice(2).map(Number);

async function enterNamespaces(): Promise<number> {
  if (![count, first].every((it) => Number.isInteger(it) && it > 0)) throw new Error('usage: [COUNT [FIRST_SEED]]');
  const programs = await findApiServer(progress);
  if (!programs) throw new Error("Kubernetes' programs need Debian and micromamba");
  const cwd = mkdtempSync(path.join(tmpdir(), 'troupe-rehearsal-'));
  const env = { ...process.env, [INSIDE]: programs, INIT_CWD: cwd, KUBECONFIG: path.join(cwd, 'admin.kubeconfig') };
  const args = ['--net', '--pid', '--fork', '--kill-child', '--mount-proc', ...process.argv];
  const { status } = spawnSync('unshare', args, { cwd, env, stdio: 'inherit' });
  if (status === 0) rmSync(cwd, { recursive: true });
  else progress.print(`The logs, copies and reports are in ${cwd}.`);
  return status ?? 1;
}

/** Only intervals and rates differ from the defaults. The processes end with the PID namespace. */
async function startKubernetes(programs: string): Promise<RealCluster> {
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  const kubeconfig = path.resolve('admin.kubeconfig');
  const type = { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' };
  writeFileSync(
    'scheduler.json',
    JSON.stringify({ ...type, clientConnection: { kubeconfig }, podMaxBackoffSeconds: 1 }),
  );
  await LoopbackHost.start(programs, process.cwd(), {
    ...API_ONLY,
    'kube-scheduler': ['--config=scheduler.json'],
    'kube-controller-manager': [
      '--node-monitor-grace-period=12s',
      '--node-monitor-period=1s',
      '--node-eviction-rate=10',
      '--kube-api-qps=200',
      '--pvclaimbinder-sync-period=2s',
    ],
  });
  const client = await ClusterClient.connect({ kubeconfig }, { isDirect: true, onWarning: undefined });
  const cluster = new RealCluster(client);
  for (const object of [anObject('v1', 'Namespace', { name: 'shop' }), aPriorityClass()]) await cluster.apply(object);
  await waitFor(() => client.get('/api/v1/namespaces/shop/serviceaccounts/default').catch(() => false));
  void cluster.runKubelets();
  return cluster;
}

async function rehearse(cluster: RealCluster, { step }: Case, seed: number): Promise<Report> {
  const wordsOf = (): readonly string[] => {
    if ('nodes' in step) return step.nodes;
    if (step.action === 'delete') return ['-n', 'shop', 'pod', cluster.podsOf(step.app)[0]!.metadata.name];
    writeFileSync(`manifest-${seed}.json`, JSON.stringify(step.manifest));
    return ['-f', `manifest-${seed}.json`];
  };
  writeFileSync(`copy-${seed}.json`, formatCopy(await takeCopy(cluster.client, new SystemClock())));
  const { stdout, stderr } = await runRehearse(step.action, ...wordsOf(), '-o', 'json');
  if (!stdout) throw new Error(stderr);
  writeFileSync(`report-${seed}.json`, stdout);
  return JSON.parse(stdout) as Report;
}

/** In the words of `RealCluster.perform`. */
const harmOf = ({ scenarios }: Report): string[] =>
  scenarios[0]!.outcomes.flatMap((outcome) => {
    const { workload, effect, ready, blocksDrain } = outcome;
    const isShort = effect === 'stuck' || effect === 'degraded' || (isOutage(outcome) && ready.after < ready.before);
    const harm = [
      isOutage(outcome) && 'down',
      isShort && 'short',
      blocksDrain && 'blocks',
      effect === 'unknown' && effect,
    ];
    return harm.flatMap((word) => (word ? `${workload.split('/')[2]} ${word}` : []));
  });

async function compare(programs: string): Promise<number> {
  const cluster = await progress.step('Starting Kubernetes', () => startKubernetes(programs));
  let [agreed, safe, wronglySafe] = [0, 0, 0];
  for (let seed = first; seed < first + count; seed++) {
    const testCase = generateCase(seed);
    await cluster.create(testCase);
    const report = await rehearse(cluster, testCase, seed);
    const [predicted, real] = [harmOf(report), await cluster.perform(testCase)].map((it) => it.sort().join(', '));
    if (predicted === real) agreed++;
    if (report.verdict === 'safe') safe++;
    if (report.verdict === 'safe' && real) wronglySafe++;
    const result = predicted === real ? 'agrees' : `DIFFERS: ${real || 'no harm'}`;
    progress.print(`${seed}. ${report.title}: ${predicted || report.verdict}. Kubernetes ${result}`);
    await cluster.remove(testCase);
  }
  progress.print(`${agreed} of ${count} rehearsals agree. ${safe} said safe, ${wronglySafe} of them wrongly.`);
  return wronglySafe === 0 && agreed >= Math.floor(AGREEMENT_MIN * count) ? 0 : 1;
}

const programs = process.env[INSIDE];
process.exit(await (programs ? compare(programs) : enterNamespaces()));
