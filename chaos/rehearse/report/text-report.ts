/** Lays out a report for the terminal. Pure. */
import type { Report } from '../../../simulator/rehearsal/model/report.js';
import { columnsOf } from '../../../server/process/table.js';
import { type Group, groupsOf } from './findings.js';
import { doubtsOf, headline, notesOf, problemsOf, sectionsOf } from './sections.js';

/** More would push the next cause off the screen. */
const GROUP_ROWS_MAX = 12;

function groupLines(group: Group): string[] {
  const rows = group.slice(0, GROUP_ROWS_MAX).map(({ workload, summary }) => [`  ${workload}`, summary]);
  const rest = group.length - rows.length;
  const more = rest > 0 ? [`  … and ${rest} more, which \`-o json\` and \`--html\` list`] : [];
  return [...columnsOf(rows), ...more, ...group[0].details.map((detail) => `    ${detail}`)];
}

export function reportLines(report: Report): string[] {
  const paragraphs = [
    problemsOf(report).map(([, text]) => text),
    ...groupsOf(report).map(groupLines),
    doubtsOf(report).map(([, text]) => text),
    ...sectionsOf(report).map(({ title, lines }) => [`${title}:`, ...lines.map((line) => `  ${line}`)]),
    notesOf(report),
  ];
  return [headline(report), ...paragraphs.flatMap((lines) => (lines.length > 0 ? ['', ...lines] : []))];
}
