/** Renders a report as one HTML file without scripts or requests. Pure. */
import { type Outcome, type Report, verdictOfEffect } from '../../../../simulator/rehearsal/model/report.js';
import { effectText, findingsOf, headline, notesOf, secondsText } from './text-report.js';

/** Browsers become slow with larger tables. */
const CELLS_MAX = 50_000;

const STYLE = `:root { color-scheme: light dark; font: 15px/1.45 system-ui, sans-serif }
body { max-width: 76rem; margin: 2rem auto; padding: 0 1rem }
h1 { font-size: 1.4rem; padding: .7rem 1rem; border-radius: .4rem } h2 { font-size: 1.1rem; margin-top: 2rem }
section { overflow-x: auto } table { border-collapse: collapse; width: 100% } small { display: block }
th, td { padding: .4rem .6rem; border-bottom: 1px solid #8885; text-align: left; vertical-align: top }
tbody th { font-weight: 500; white-space: nowrap } .key span { padding: .1rem .5rem }
.bar { display: flex; width: 20rem; gap: 1px; text-align: center } .bar span { min-width: 2px; overflow: hidden }
.axis { display: flex; justify-content: space-between }
.harm { background: light-dark(#f9c6c2, #7d231d) } .safe { background: light-dark(#cdebd3, #1d4d2a) }
.fewer { background: light-dark(#fbe5a8, #614a0b) } .unknown { background: light-dark(#dcdce6, #45455a) }`;

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
const row = (name: string, cells: string): string => `<tr><th scope="row">${escape(name)}</th>${cells}</tr>\n`;
const table = (heads: readonly string[], rows: readonly string[]): string =>
  `<section tabindex="0"><table><thead><tr>${heads.map((head) => `<th>${head}</th>`).join('')}</tr></thead>
<tbody>${rows.join('')}</tbody></table></section>`;

export function htmlReport(report: Report): string {
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Rehearsal: ${escape(report.title)}</title><style>${STYLE}</style>
<main><h1 class="${report.verdict}">${escape(headline(report))}</h1>
<p>Simulated on a copy from ${escape(report.takenAt)}, with the seeds ${report.seeds.join(', ')}.</p>
<ul>${notesOf(report).reduce((items, note) => `${items}<li>${escape(note)}</li>`, '')}</ul>
${renderTimeline(report)}
${renderGrid(report)}</main></html>
`;
}

function renderTimeline(report: Report): string {
  const findings = findingsOf(report);
  if (findings.length === 0) return '';
  const end = Math.ceil(1.2 * Math.max(10, ...findings.map(({ outcome }) => outcome?.timeline.at(-1)![0] ?? 0)));
  const rows = findings.map(({ workload, summary, details, outcome }) => {
    const text = escape(summary) + details.map((detail) => `<small>${escape(detail)}</small>`).join('');
    return row(workload, `<td><div class="bar">${outcome ? renderBar(outcome, end) : ''}</div></td><td>${text}</td>`);
  });
  return `<h2>Timeline</h2><p class="key">Ready pods: <span class="safe">all</span> <span class="fewer">fewer</span>
<span class="harm">none</span> <span class="unknown">unknown</span></p>
${table(['Workload', `<div class="axis"><span>0 s</span><span>${secondsText(end)}</span></div>`, 'Finding'], rows)}`;
}

function renderBar({ effect, downSeconds, timeline, ready }: Outcome, end: number): string {
  if (effect === 'unknown' || (effect === 'down' && downSeconds === undefined))
    return '<span class="unknown" style="flex:1">unknown</span>';
  const parts = timeline.map(([at, count], i) => {
    const seconds = (timeline[i + 1]?.[0] ?? end) - at;
    const level = count === 0 ? 'harm' : count < ready.wanted ? 'fewer' : 'safe';
    return seconds > 0 ? `<span class="${level}" style="flex:${seconds}" title="from ${at} s">${count}</span>` : '';
  });
  return parts.join('');
}

function renderGrid(report: Report): string {
  const columns = report.scenarios.map(({ outcomes }) => new Map(outcomes.map((it) => [it.workload, it])));
  const names = new Set([...findingsOf(report).map((it) => it.workload), ...columns.flatMap((it) => [...it.keys()])]);
  if (columns.length === 0 || names.size === 0) return '';
  const renderCell = (outcome: Outcome | undefined) =>
    outcome ? `<td class="${verdictOfEffect(outcome.effect)}">${effectText(outcome)}</td>` : '<td>–</td>';
  const rows = [...names]
    .slice(0, CELLS_MAX / columns.length)
    .map((name) => row(name, columns.map((column) => renderCell(column.get(name))).join('')));
  const rest = names.size > rows.length ? ` The JSON report has ${names.size - rows.length} more workloads.` : '';
  return `<h2>Workloads and failures</h2><p>A dash means that no pod of the workload changed.${rest}</p>
${table(['Workload', ...report.scenarios.map(({ title }) => escape(title))], rows)}`;
}
