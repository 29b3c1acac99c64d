/**
 * The check `rehearsal-charts`: installs public manifests on simulated nodes, and rehearses their unchanged apply and
 * their upgrade. Each directory of the argument has `old.yaml` and `new.yaml`, and its name is their namespace. An
 * optional `setup.yaml` has what the chart's hooks would create.
 */
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../../../server/process/progress.js';
import type { Report } from '../../../../simulator/rehearsal/model/report.js';
import { isWorkload, type Manifest, readManifests } from '../../../harness/addons/manifests.js';
import { runRehearse } from '../../../harness/cluster/run-rehearse.js';
import { removeTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { ZONE } from '../../../harness/fixtures/rehearsal-manifests.js';

const [CHARTS_MIN, VERDICT_SHARE_MIN] = [10, 0.8];
const progress = new Progress();
const directory = path.resolve(process.env['INIT_CWD'] ?? '.', process.argv[2]!);
const fileOf = (name: string, version: string) => path.join(directory, name, `${version}.yaml`);
const names = readdirSync(directory).filter((name) => existsSync(fileOf(name, 'new')));
if (names.length < CHARTS_MIN) throw new Error(`${directory} has ${names.length} charts, and needs ${CHARTS_MIN}`);

const troupe = await startTroupe(undefined, { nodes: 4 });
const { kubectl, kubeconfig } = troupe;

/** As with Helm, an object may name another namespace, which `-n` would refuse. */
const read = (name: string, version: string): Manifest[] =>
  readManifests(fileOf(name, version)).map((it) => ({
    ...it,
    metadata: { ...it.metadata, namespace: it.metadata.namespace || name },
  }));

/** Client-side apply cannot store the largest CRDs in its annotation. */
async function apply(name: string, version: string): Promise<void> {
  const objects = read(name, version);
  const { true: definitions, false: others = [] } = Object.groupBy(objects, ({ kind }) =>
    String(kind === 'CustomResourceDefinition'),
  );
  const input = definitions?.map((object) => JSON.stringify(object)).join('\n');
  if (input) await kubectl.ok('apply --server-side -f -', { input });
  await kubectl.apply(...others);
  for (const { kind, metadata, spec } of others.filter(isWorkload)) {
    const wait = ['wait', `--for=jsonpath={.status.readyReplicas}=${spec.replicas}`];
    const verb = spec.updateStrategy?.type === 'OnDelete' ? wait : ['rollout', 'status'];
    await kubectl.in(name).ok([...verb, `${kind}/${metadata.name}`, '--timeout=300s'], { timeoutMs: 300_000 });
  }
}

async function install(name: string): Promise<void> {
  await kubectl.ok(['create', 'namespace', name]);
  if (existsSync(fileOf(name, 'setup'))) await apply(name, 'setup');
  await apply(name, 'old');
}

async function rehearse(...args: string[]): Promise<Report> {
  const { stdout, stderr } = await runRehearse(...args, '--kubeconfig', kubeconfig, '-o', 'json');
  if (!stdout) throw new Error(stderr);
  return JSON.parse(stdout) as Report;
}

function rehearseApply(name: string, version: string): Promise<Report> {
  const page = path.join(directory, name, `${version}.html`);
  const file = path.join(troupe.dataDirectory, 'manifests.json');
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: read(name, version) }));
  return rehearse('apply', '-f', file, '--accept', 'secret', '--html', page);
}

function summarize({ verdict, scenarios, untried, namedDoubts }: Report): string {
  const { problems, outcomes } = scenarios[0]!;
  const reasons = [
    ...problems,
    ...outcomes.filter(({ effect }) => effect !== 'recovers').map(({ workload, effect }) => `${workload} ${effect}`),
    ...namedDoubts.filter(({ isAccepted }) => !isAccepted).map(({ name }) => name),
  ];
  return [verdict, `${untried.flatMap(({ fields }) => fields).length} untried`, ...reasons].join(', ');
}

async function check(): Promise<boolean> {
  for (const [i, { metadata }] of (await kubectl.get('nodes')).items.entries())
    await kubectl.ok(['label', '--overwrite', 'node', metadata.name, `${ZONE}=${'ab'[i % 2]}`]);
  await progress.step(`Installing ${names.length} charts`, () => Promise.all(names.map(install)));
  const { weaknesses = [] } = await rehearse('weakest', '--html', path.join(directory, 'weakest.html'));
  const unknown = weaknesses.filter(({ result }) => result === 'unknown').length;
  progress.print(`weakest: ${unknown} of ${weaknesses.length} workloads are unknown. The pages are in ${directory}.`);
  const [safeUpgrades, counts] = [[] as string[], { unchanged: 0, decided: 0 }];
  for (const name of names) {
    const [unchanged, upgrade] = [await rehearseApply(name, 'old'), await rehearseApply(name, 'new')];
    progress.print(`${name}. Unchanged: ${summarize(unchanged)}. Upgrade: ${summarize(upgrade)}.`);
    if (unchanged.verdict === 'safe' && unchanged.untried.length === 0) counts.unchanged++;
    if (upgrade.verdict !== 'unknown') counts.decided++;
    if (upgrade.verdict === 'safe') safeUpgrades.push(name);
  }
  const upgradeAll = () => Promise.all(safeUpgrades.map((name) => apply(name, 'new')));
  await progress.step(`Performing the ${safeUpgrades.length} safe upgrades`, upgradeAll);
  progress.print(
    `Of ${names.length}, ${counts.unchanged} are safe unchanged, and ${counts.decided} upgrades have a verdict.`,
  );
  return unknown === 0 && counts.unchanged === names.length && counts.decided >= VERDICT_SHARE_MIN * names.length;
}

try {
  process.exitCode = (await check()) ? 0 : 1;
} finally {
  await removeTroupe(troupe);
}
