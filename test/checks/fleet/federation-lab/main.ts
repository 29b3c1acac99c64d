/**
 * `npm run check -- federation PART…` runs a hub and its members with real containers. Without a name, all parts run.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Progress } from '../../../../server/process/progress.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import { selectParts } from '../../runner/parts.js';
import { Federation, type Part } from './federation.js';
import { findKubernetes, type KubernetesParts, parseSource } from '../../../harness/programs/kubernetes/programs.js';

/** The files in parts/, in the order in which they run. */
const PARTS = [
  'divide',
  'override',
  'stages',
  'kinds',
  'kubectl',
  'failover',
  'hub-outage',
  'leave',
  'services',
  'mcs-conformance',
];
const LOG_LINES = 15;

type NamedPart = Part & { readonly name: string };

const progress = new Progress();

const describe = (error: unknown): string =>
  (process.env['TROUPE_DEBUG'] ? (error as Error).stack : undefined) ?? (error as Error).message;

function printLogs({ hub, members }: Federation): void {
  for (const cluster of [hub, ...members])
    for (const file of cluster.logFiles()) {
      const lines = readFileSync(file, 'utf8').trimEnd().split('\n').slice(-LOG_LINES);
      progress.print(`\n${cluster.name}, ${path.basename(file)}:\n${lines.join('\n')}`);
    }
}

/** Runs parts that have the same members. With `keep`, a failed lab stays until Ctrl-C. */
async function runParts(parts: readonly NamedPart[], kubernetes: KubernetesParts | undefined, keep: boolean) {
  const { members } = parts[0]!;
  const lab = await BareLab.start({
    machines: members.length + 1,
    hasEngine: true,
    isCloud: true,
    onPowerChange: () => {},
  });
  const federation = new Federation(lab, members, kubernetes, progress);
  try {
    await progress.step(`Starting ${lab.machines.length} machines`, () => lab.ready());
    await federation.start();
    for (const part of parts) {
      await progress.step(part.name, () => part.run(federation));
      for (const member of federation.members)
        assert.equal(await federation.takeHubDials(member), 0, `the hub has tried to connect to ${member.name}`);
    }
  } catch (error) {
    printLogs(federation);
    if (keep) {
      progress.print(`\n${describe(error)}\n\nThe lab stays until Ctrl-C. To use its clusters:`);
      for (const { name, kubeconfig } of [federation.hub, ...federation.members])
        progress.print(`  ${name}: ${federation.workstation.join(' ')} kubectl --kubeconfig ${kubeconfig}`);
      await new Promise((resolve) => process.once('SIGINT', resolve));
    }
    throw error;
  } finally {
    await lab.stop();
  }
}

async function main(args: string[]): Promise<void> {
  const options = { kubernetes: { type: 'string' }, keep: { type: 'boolean', default: false } } as const;
  const { positionals, values } = parseArgs({ args, options, allowPositionals: true });
  const names = selectParts(PARTS, positionals);
  const source = parseSource(values.kubernetes);
  const parts: NamedPart[] = [];
  for (const name of PARTS.filter((one) => names.includes(one)))
    parts.push({ name, ...((await import(`./parts/${name}.js`)) as { part: Part }).part });
  const needsKubernetes = parts.some(({ members }) => members.some(({ kind }) => kind === 'kubernetes'));
  const kubernetes = needsKubernetes ? await findKubernetes(source, progress) : undefined;
  for (const group of Map.groupBy(parts, ({ members }) => members).values())
    await runParts(group, kubernetes, values.keep);
  const without = needsKubernetes && !kubernetes ? ', without a member that runs Kubernetes' : '';
  process.stdout.write(`Passed${without}: ${parts.map(({ name }) => name).join(', ')}\n`);
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  progress.print(`troupe: ${describe(error)}`);
  process.exit(1); // Concurrent steps may still be polling the clusters that have been removed.
}
