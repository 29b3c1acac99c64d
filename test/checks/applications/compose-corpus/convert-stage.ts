/**
 * Converts every public file as `troupe stack deploy` would on the cluster's only node, and has a real server judge the
 * objects and their pods in a dry run. No image is built, and nothing is written.
 */
import { ClusterClient } from '../../../../client/cluster-client.js';
import type { ClusterFacts } from '../../../../compose/convert/conversion.js';
import { convertProject } from '../../../../compose/convert/convert-project.js';
import { neededFiles } from '../../../../compose/convert/needed-facts.js';
import { readFileFacts } from '../../../../compose/deploy/file-facts.js';
import { planDeployment } from '../../../../compose/deploy/plan.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';
import { StackError } from '../../../../compose/deploy/stack-error.js';
import { loadProject } from '../../../../compose/load/load-project.js';
import { localFiles } from '../../../../compose/load/local-files.js';
import { ComposeError, type LoadOptions } from '../../../../compose/project.js';
import { codesBelow } from '../../../harness/compose-reference.js';
import { removeTroupe, startTroupe } from '../../../harness/cluster/troupe-process.js';
import { publicFiles } from './public-files.js';

const ACCEPTED_PERCENT_MIN = 80;
const NODE = 'local';
/** Without `existing`, the user is taken to have created the external volumes and secrets, as Compose demands too. */
const CLUSTER: ClusterFacts = { nodeCount: 1, localNode: NODE, hostAddress: '192.0.2.1' };

interface Outcome {
  readonly result: 'accepted' | 'invalid' | 'refused' | 'failed';
  readonly codes?: readonly string[];
  readonly lines?: readonly string[];
}

async function tryFile(client: ClusterClient, options: LoadOptions, documented: readonly string[]): Promise<Outcome> {
  try {
    const loaded = await loadProject(options, localFiles);
    // A file whose services all have profiles would pass without a single object.
    if (Object.keys(loaded.project.services).length === 0 && !options.profiles)
      return await tryFile(client, { ...options, profiles: ['*'] }, documented);
    const built = Object.entries(loaded.project.services).filter(([, { build }]) => build);
    const facts = {
      cluster: CLUSTER,
      files: await readFileFacts(neededFiles(loaded, CLUSTER)),
      images: new Map(built.map(([name]) => [name, { reference: 'built:1', node: NODE }])),
    };
    const conversion = convertProject(loaded, facts);
    if (JSON.stringify(conversion) !== JSON.stringify(convertProject(await loadProject(options, localFiles), facts)))
      return { result: 'failed', lines: ['a second conversion differs'] };
    if (conversion.refusals.length > 0) {
      const codes = [...new Set(conversion.refusals.map(({ code }) => code))];
      const lines = conversion.refusals.map(({ line, key, reason }) => `line ${line}: ${key}: ${reason}`);
      const isExplained = codes.every((code) => code !== 'unknown-key' && documented.includes(code));
      return { result: isExplained ? 'refused' : 'failed', codes, lines };
    }
    const survey = { tenancy: 'new', namespace: undefined, objects: [], cluster: CLUSTER } as const;
    await planDeployment(new StackApi(client, conversion.namespace.metadata.name), loaded, conversion, survey);
    return { result: 'accepted' };
  } catch (error) {
    if (error instanceof ComposeError) return { result: 'invalid', lines: [error.message] };
    if (error instanceof StackError) return { result: 'failed', lines: [error.message, ...error.details] };
    throw error;
  }
}

function report(outcomes: readonly Outcome[]): void {
  const count = (wanted: Outcome['result']) => outcomes.filter(({ result }) => result === wanted).length;
  const valid = outcomes.length - count('invalid');
  const percent = (100 * count('accepted')) / valid;
  console.log(
    `conversion: ${outcomes.length} files, of which ${count('invalid')} do not load. Of the other ${valid}: ` +
      `${count('accepted')} accepted by the server (${percent.toFixed(1)} %), ` +
      `${count('refused')} refused for a documented reason, ${count('failed')} failed`,
  );
  const reasons = Map.groupBy(
    outcomes.flatMap(({ codes = [] }) => codes),
    (code) => code,
  );
  const byCount = [...reasons].sort(([, a], [, b]) => b.length - a.length);
  console.log(`files by reason: ${byCount.map(([code, files]) => `${code} ${files.length}`).join(', ')}`);
  if (count('failed') > 0 || !(percent >= ACCEPTED_PERCENT_MIN)) process.exitCode = 1;
}

/** The percentage leaves out files that do not load: the previous stage fails unless Compose rejects them too. */
export async function convertPublic(corpus: string, isVerbose: boolean): Promise<void> {
  process.stderr.write('Converting public files …\n');
  const documented = codesBelow('Refusals');
  const troupe = await startTroupe(undefined, { runtime: 'simulated' });
  try {
    const client = await ClusterClient.connect({ kubeconfig: troupe.kubeconfig });
    const outcomes: Outcome[] = [];
    for await (const { name, options } of publicFiles(corpus)) {
      const outcome = await tryFile(client, options, documented);
      const { result, lines } = outcome;
      if (lines && (isVerbose || result === 'failed'))
        console.log([`${result === 'failed' ? 'FAIL' : result} ${name}`, ...lines.slice(0, 8)].join('\n     '));
      if (outcomes.push(outcome) % 100 === 0) process.stderr.write(`  ${outcomes.length} done\n`);
    }
    client.close();
    report(outcomes);
  } finally {
    await removeTroupe(troupe);
  }
}
