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
  const rows = [...results].flatMap(([name, figures]) => figures.map((figure) => formatRow(name, figure)));
  const table = ['| Benchmark | Figure | Result | Baseline | Ratio | Notes |', '|---|---|---|---|---|---|', ...rows];
  writeFileSync(
    file,
    [
      before,
      `Measured in one run of \`${command}\` at ${describeCommit(tree)} on ${machine}.`,
      table.join('\n'),
      after,
    ].join('\n\n'),
  );
}

function formatRow(benchmark: string, { name, value, limit, ratio, p50, p99, note }: Figure): string {
  const notes = [p50 && `p50 ${p50}`, p99 && `p99 ${p99}`, note].filter(Boolean).join('; ');
  const cells = [`\`${benchmark}\``, name.trim(), value, limit ?? '', ratio?.toFixed(2) ?? '', notes];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}
