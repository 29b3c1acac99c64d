/** `troupe chaos rehearse`: takes or reads a copy, asks the simulator, and prints the report. */
import { simulate, type SimulationOptions } from '../../../../chaos/rehearse/simulate.js';
import { ClusterClient, type ConnectOptions } from '../../../../client/cluster-client.js';
import type { ApiObject } from '../../../../client/session.js';
import { SystemClock } from '../../../../runtime/process/clock.js';
import { keyOfObject } from '../../../../schemas/meta/object.js';
import { Progress } from '../../../../server/process/progress.js';
import { stderr, stdout } from '../../../../server/process/terminal.js';
import { type Question, OPTIONAL_TYPES } from '../../../../simulator/rehearsal/model/cluster-copy.js';
import { covers } from '../../../../simulator/rehearsal/model/doubts.js';
import type { Report } from '../../../../simulator/rehearsal/model/report.js';
import { readManifests } from '../../../../server/process/read-manifests.js';
import { applyStep } from '../../../../chaos/rehearse/apply/apply-step.js';
import { releaseOf } from '../../../../chaos/rehearse/apply/helm-upgrade.js';
import { readOriginals } from '../../../../chaos/rehearse/apply/read-originals.js';
import { readReleaseObjects } from '../../../../chaos/rehearse/apply/read-releases.js';
import { formatCopy, readCopy } from '../../../../chaos/rehearse/copy-file.js';
import { formatExperiment } from '../../../../chaos/rehearse/experiment.js';
import { checkOutputs, resolve, write } from './output-files.js';
import { htmlReport } from '../../../../chaos/rehearse/report/html-report.js';
import { reportLines } from '../../../../chaos/rehearse/report/text-report.js';
import { Sanitizer } from '../../../../chaos/rehearse/sanitizer.js';
import type { Source } from '../../../../chaos/rehearse/source.js';
import { deleteStep, nodeStep } from '../../../../chaos/rehearse/steps.js';
import { takeCopy } from '../../../../chaos/rehearse/take-copy.js';

export interface RehearseOptions extends ConnectOptions, SimulationOptions {
  readonly from?: string;
  readonly output?: 'json';
  readonly html?: string;
  readonly experiment?: string;
  readonly workload?: string;
  readonly namespace?: string;
  readonly selector?: string;
  readonly filename?: readonly string[];
  readonly failures?: '1' | '2';
}

export type Action = Question['action'] | 'save';

const EXIT_CODES = { safe: 0, harm: 1, unknown: 2 };

/** Sets the exit code. An error gives that of `unknown`, because 1 means harm. */
export async function rehearse(action: Action, words: readonly string[], options: RehearseOptions): Promise<void> {
  try {
    if (action === 'save') await save(words[0]!, options);
    else process.exitCode = EXIT_CODES[(await answer(action, words, options)).verdict];
  } catch (error) {
    const { message, stack } = error as Error;
    stderr.message(`troupe: cannot rehearse: ${process.env['TROUPE_DEBUG'] ? stack : message.replace(/^error: /, '')}`);
    process.exitCode = EXIT_CODES.unknown;
  }
}

async function save(file: string, options: RehearseOptions): Promise<void> {
  checkOutputs([file], [options.kubeconfig]);
  const { copy } = await openSource(options, []);
  write(file, formatCopy(copy));
  const unlisted = OPTIONAL_TYPES.filter((type) => !copy.objects[type]).join(', ');
  if (unlisted)
    stderr.line(`Warning: some changes will be unknown in this copy. Grant the permission to list ${unlisted}.`);
  if (copy.unreadable.length === 0) return;
  stderr.line(`Warning: the copy is incomplete. Grant the permission to list ${copy.unreadable.join(', ')}.`);
  process.exitCode = EXIT_CODES.unknown;
}

async function answer(action: Question['action'], words: readonly string[], options: RehearseOptions): Promise<Report> {
  const { namespace, filename = [], html, experiment, workload } = options;
  if (workload !== undefined && experiment === undefined) throw new Error('--workload needs --experiment');
  checkOutputs([html, experiment], [options.from, options.kubeconfig, ...filename]);
  const manifests = await readManifests(filename);
  if (action === 'apply' && manifests.length === 0) throw new Error(`${filename.join(', ')} has no objects`);
  const stray = namespace && manifests.find(({ metadata }) => (metadata.namespace || namespace) !== namespace);
  if (stray) throw new Error(`${stray.kind} ${keyOfObject(stray)} is not in the namespace ${namespace}`);
  const source = await openSource(options, manifests);
  const questionOf = (): Question => {
    if (action === 'weakest') return { action, namespace, failures: options.failures === '2' ? 2 : 1 };
    if (action === 'apply') return applyStep(source, manifests, `Applying ${filename.map(describeFile).join(', ')}`);
    return action === 'delete' ? deleteStep(source, words) : nodeStep(source.copy, action, words, options.selector);
  };
  const report = await simulate(source.copy, questionOf(), options);
  for (const name of options.accept ?? [])
    if (name.includes('/') && !report.namedDoubts.some((doubt) => covers(name, doubt.name)))
      stderr.line(`Warning: --accept ${name} matches no doubt of this rehearsal.`);
  for (const name of options.allowDowntime ?? [])
    if (!report.allowedOutages.includes(name))
      stderr.line(`Warning: --allow-downtime ${name} matches no short outage.`);
  if (options.from !== undefined) stderr.line(`This is the cluster as it was at ${report.takenAt}.`);
  if (options.output === 'json') stdout.json(report);
  else stdout.lines(reportLines(report));
  if (html !== undefined) write(html, htmlReport(report));
  if (experiment !== undefined) {
    const plan = formatExperiment(report, workload);
    if (plan) write(experiment, plan);
    else stderr.line(`${experiment} was not written: there is no outage that an experiment can confirm.`);
  }
  return report;
}

const describeFile = (name: string): string => (name === '-' ? 'the standard input' : name);

async function openSource(options: RehearseOptions, manifests: readonly ApiObject[]): Promise<Source> {
  const { from, namespace } = options;
  if (from !== undefined) {
    if (manifests.length > 0) stderr.line('A saved copy lacks parts of pod templates, so each one counts as changed.');
    const copy = readCopy(resolve(from));
    return { copy, namespace: namespace ?? 'default', sanitizer: new Sanitizer('applied-'), originals: new Map() };
  }
  // The lists of deprecated types would warn of what the user has not asked for.
  const client = await ClusterClient.connect(options, { retry: 'throttled', onWarning: undefined });
  const base = { namespace: namespace ?? client.namespace, sanitizer: new Sanitizer() };
  async function read(): Promise<Source> {
    const copy = await takeCopy(client, new SystemClock(), base.sanitizer);
    const { originals, types } = await readOriginals(client, manifests, base.namespace);
    const known = [...originals.values(), ...Object.values(copy.objects).flat()];
    const hasRelease = manifests.length > 0 && known.some((object) => object && releaseOf(object));
    const releaseObjects = hasRelease ? await readReleaseObjects(client, copy) : undefined;
    return { ...base, copy, originals, types, releaseObjects };
  }
  return new Progress().step('Copying the cluster', read).finally(() => client.close());
}
