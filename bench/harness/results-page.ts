/** Writes the results of one run into the documentation, between two marker comments. */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem } from 'node:os';
import { fileURLToPath } from 'node:url';
import { describeCommit } from '../../test/checks/runner/results.js';
import type { TreeState } from '../../test/checks/runner/working-tree.js';
import type { Figure } from './report.js';

export const resultsPage = fileURLToPath(new URL('../../../docs/development/benchmarks.md', import.meta.url));

const BEGIN = '<!-- benchmarks:begin -->';
const END = '<!-- benchmarks:end -->';

/** The benchmarks under each heading. Other pages link to these headings. */
const SECTIONS: Readonly<Record<string, readonly string[]>> = {
  'Compared with Kubernetes': ['kubernetes', 'workloads'],
  'One process': ['api', 'watch', 'start', 'client'],
  Memory: ['memory', 'objects', 'host-memory', 'worker'],
  'Scale-out': ['cluster', 'scale-out', 'capacity'],
  Takeovers: ['takeover', 'large-takeover'],
  'The distributed form on one machine': ['distributed'],
  'Containers and stacks': ['docker', 'runtimes', 'stack'],
  'Services and Ingress': ['network', 'edge'],
  'Test clusters': ['test-cluster'],
  Federation: ['federation'],
  Dashboard: ['dashboard'],
  Rehearsal: ['rehearsal'],
  'Log archive': ['logs'],
};
const OTHER_SECTION = 'Other figures';

export interface Run {
  /** The command that repeats the run, including its environment variables. */
  readonly command: string;
  readonly machine: string;
  readonly tree: TreeState;
  /** The figures of each benchmark, by its name. */
  readonly results: ReadonlyMap<string, readonly Figure[]>;
}

export function describeMachine(): string {
  const hardware = `${availableParallelism()} × ${cpus()[0]?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
  return `${hardware}, Linux ${release()}, Node ${process.versions.node}, ${new Date().toISOString().slice(0, 10)}`;
}

/** Returns the text before and after the generated part, with the markers. Throws if a marker is missing. */
export function splitPage(file: string): readonly [string, string] {
  const page = readFileSync(file, 'utf8');
  const [begin, end] = [page.indexOf(BEGIN), page.indexOf(END)];
  if (begin < 0 || end < begin) throw new Error(`cannot write the results to ${file}: add ${BEGIN} and ${END} to it`);
  return [page.slice(0, begin + BEGIN.length), page.slice(end)];
}

export function writeResults(file: string, { command, machine, tree, results }: Run): void {
  const [before, after] = splitPage(file);
  const origin = `Measured in one run at ${describeCommit(tree)} on ${machine}:`;
  const byHeading = Map.groupBy(results.keys(), headingOf);
  const sections = [...Object.keys(SECTIONS), OTHER_SECTION].flatMap((heading) => {
    const names = byHeading.get(heading);
    return names ? formatSection(heading, names, results) : [];
  });
  writeFileSync(file, [before, origin, ['```sh', command, '```'].join('\n'), ...sections, after].join('\n\n'));
}

const headingOf = (benchmark: string): string =>
  Object.keys(SECTIONS).find((heading) => SECTIONS[heading]!.includes(benchmark)) ?? OTHER_SECTION;

/** Returns the section's paragraphs. */
function formatSection(heading: string, names: readonly string[], results: Run['results']): string[] {
  const rows = names.flatMap((name) => results.get(name)!).map(formatRow);
  return [
    `## ${heading}`,
    `[Method](../../bench/README.md): ${names.map((name) => `\`${name}\``).join(', ')}.`,
    ['| Figure | Result | Baseline | Ratio | Notes |', '|---|---|---|---|---|', ...rows].join('\n'),
  ];
}

function formatRow({ name, value, limit, ratio, p50, p99, note }: Figure): string {
  const notes = [p50 && `p50 ${p50}`, p99 && `p99 ${p99}`, note].filter(Boolean).join('; ');
  const cells = [name.trim(), value, limit ?? '', ratio?.toFixed(2) ?? '', notes];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}
