/** Rehearses each edit, applies it to real containers under load, and compares the two. The arguments select edits. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import Docker from 'dockerode';
import { Progress } from '../../../../../server/process/progress.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { requestProxy } from '../../../../harness/cluster/ingress-proxy-fixture.js';
import { runRehearse } from '../../../../harness/cluster/run-rehearse.js';
import { removeTroupe, startTroupe } from '../../../../harness/cluster/troupe-process.js';
import { waitFor } from '../../../../harness/deadlines.js';
import { selectParts } from '../../../runner/parts.js';
import { anApplication, BODY, hostOf } from './application.js';
import { CORRECT_CHANGES, type Edit, MISTAKES } from './edits.js';

const PORTS = { http: 8_000, https: 8_443 };
const BATCH_SIZE = 10;
/** Long enough for a rollout, and for the liveness probes of its pods to fail. */
const LOAD_MS = 45_000;
const REQUEST_INTERVAL_MS = 100;
/** Fewer failures in a row can come from one connection to a stopping pod. */
const OUTAGE_REQUESTS = 3;
/** At least 20 of 30 mistakes. */
const FOUND_SHARE_MIN = 2 / 3;
const VERDICTS = ['safe', 'harm', 'unknown'];

interface Rehearsed {
  readonly edit: Edit;
  readonly file: string;
  readonly verdict: string | undefined;
  readonly report: string;
}

const progress = new Progress();
const all = [...MISTAKES, ...CORRECT_CHANGES];
const names = selectParts(
  all.map(({ name }) => name),
  process.argv.slice(2),
);
await ensureTestImage(new Docker());
const troupe = await startTroupe(undefined, {
  runtime: 'docker',
  flags: ['--edge-ports', `${PORTS.http},${PORTS.https}`],
});
const { kubectl, kubeconfig } = troupe;

function isAnswered(namespace: string): Promise<boolean> {
  const connection = { signal: AbortSignal.timeout(5_000) };
  return requestProxy(PORTS, { host: hostOf(namespace), connection }).then(
    ({ body }) => body === BODY,
    () => false,
  );
}

async function install({ name }: Edit): Promise<void> {
  await kubectl.ok(['create', 'namespace', name]);
  await kubectl.apply(...anApplication(name).objects);
  await kubectl.in(name).ok('rollout status deployment/web --timeout=60s');
  await waitFor(() => isAnswered(name));
}

async function rehearse(edit: Edit): Promise<Rehearsed> {
  const [application, file] = [anApplication(edit.name), path.join(troupe.dataDirectory, `${edit.name}.json`)];
  edit.change(application);
  writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: application.objects }));
  const { code, stdout, stderr } = await runRehearse('apply', '-f', file, '--kubeconfig', kubeconfig);
  if (!stdout) throw new Error(stderr);
  // The namespace has the name of the mistake, which must not pass for the field.
  return { edit, file, verdict: VERDICTS[code], report: stdout.replaceAll(`${edit.name}/`, '') };
}

async function sendLoad(namespace: string): Promise<boolean> {
  let [failures, longest] = [0, 0];
  for (const endMs = performance.now() + LOAD_MS; performance.now() < endMs; await sleep(REQUEST_INTERVAL_MS)) {
    failures = (await isAnswered(namespace)) ? 0 : failures + 1;
    longest = Math.max(longest, failures);
  }
  return longest >= OUTAGE_REQUESTS;
}

/** Returns the harm that the change really does. */
async function perform({ edit: { name }, file }: Rehearsed): Promise<string[]> {
  const [hasOutage, applied] = await Promise.all([sendLoad(name), kubectl.run(['apply', '-f', file])]);
  const { spec, status } = await kubectl.in(name).get('deployment/web');
  const isStuck = [status.replicas, status.updatedReplicas, status.readyReplicas].some((n = 0) => n !== spec.replicas);
  const { items } = await kubectl.in(name).get('pods');
  const restarts = /"restartCount":[1-9]/.test(JSON.stringify(items));
  await kubectl.ok(['delete', 'namespace', name]);
  const harm = { outage: hasOutage, refusal: applied.code !== 0, 'stuck rollout': isStuck, restarts };
  return Object.entries(harm).flatMap(([word, happened]) => (happened ? [word] : []));
}

function findFault({ edit, verdict, report }: Rehearsed, harm: readonly string[]): string | undefined {
  if (CORRECT_CHANGES.includes(edit))
    return harm.length > 0 || verdict !== 'safe' ? 'it is a correct change' : undefined;
  if (harm.length === 0) return 'the mistake does no harm';
  const untried = /^Not tried.*\n(?: {2}.*\n)+/m.exec(report)?.[0] ?? '';
  return verdict === 'safe' && !untried.includes(edit.field) ? `the report does not name ${edit.field}` : undefined;
}

async function compare(): Promise<boolean> {
  const edits = all.filter(({ name }) => names.includes(name));
  let [found, faults] = [0, 0];
  for (let first = 0; first < edits.length; first += BATCH_SIZE) {
    const [batch, rehearsals] = [edits.slice(first, first + BATCH_SIZE), [] as Rehearsed[]];
    await progress.step(`Starting ${first + batch.length} of ${edits.length}`, () => Promise.all(batch.map(install)));
    for (const edit of batch) rehearsals.push(await rehearse(edit));
    const harms = await Promise.all(rehearsals.map(perform));
    for (const [i, rehearsed] of rehearsals.entries()) {
      const [{ edit, verdict, report }, harm] = [rehearsed, harms[i]!];
      const fault = findFault(rehearsed, harm);
      progress.print(`${edit.name}: predicted ${verdict}, and caused ${harm.join(', ') || 'no harm'}.`);
      if (fault) for (const line of [`WRONG: ${fault}.`, ...report.split('\n')]) progress.print(`  ${line}`);
      if (fault) faults++;
      else if (verdict === 'harm') found++;
    }
  }
  const mistakes = edits.filter((edit) => MISTAKES.includes(edit)).length;
  progress.print(`${found} of ${mistakes} mistakes were found outright. ${faults} results are wrong.`);
  return faults === 0 && (edits.length < all.length || found >= FOUND_SHARE_MIN * mistakes);
}

try {
  process.exitCode = (await compare()) ? 0 : 1;
} finally {
  await removeTroupe(troupe);
}
