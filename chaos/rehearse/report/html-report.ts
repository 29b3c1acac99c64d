/** Renders a report as one HTML file without scripts or requests. Pure. */
import { type Outcome, type Report, verdictOfEffect } from '../../../simulator/rehearsal/model/report.js';
import { effectText, type Finding, type Group, groupsOf, secondsText } from './findings.js';
import { doubtsOf, headline, notesOf, problemsOf, type Section, sectionsOf } from './sections.js';

/** Browsers become slow with larger tables. */
const CELLS_MAX = 50_000;

const STYLE = `:root { color-scheme: light dark; font: 15px/1.45 system-ui, sans-serif }
body { max-width: 76rem; margin: 2rem auto; padding: 0 1rem }
h1 { font-size: 1.4rem; padding: .7rem 1rem; border-radius: .4rem } h2 { font-size: 1.1rem; margin-top: 2rem }
.tag { display: inline-block; padding: .1rem .5rem; border-radius: .25rem }
p.tag { display: block; padding: .5rem 1rem } main { overflow-wrap: break-word; print-color-adjust: exact }
article { padding: .8rem 0; border-top: 1px solid #8885 } article p { margin: 0 0 .3rem }
.finding { display: grid; grid-template-columns: minmax(0, 3fr) minmax(0, 2fr) minmax(0, 4fr); gap: .2rem 1.2rem;
  align-items: start; margin-top: .5rem; font-size: .9rem; break-inside: avoid }
h3 { font-size: inherit; margin: 0 } pre { white-space: pre-wrap; margin: .3rem 0 } summary { cursor: pointer }
.bar { display: flex; gap: 1px; text-align: center } .bar span { min-width: 2px; overflow: hidden; white-space: nowrap }
section { overflow: auto; max-height: 85vh } table { font-size: .9rem }
th, td { padding: .4rem .6rem; min-width: 7rem; text-align: left } th { position: sticky; background: Canvas }
thead th { top: 0; z-index: 1 } tbody th { left: 0; font-weight: 500 }
@media (max-width: 45rem) { .finding { grid-template-columns: minmax(0, 1fr) } }
@media print { section { max-height: none } }
.harm { background: light-dark(#f9c6c2, #7d231d) } .safe { background: light-dark(#cdebd3, #1d4d2a) }
.fewer { background: light-dark(#fbe5a8, #614a0b) } .unknown { background: light-dark(#dcdce6, #45455a) }`;

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
const renderName = (name: string): string => escape(name).replaceAll('/', '/<wbr>');
const tag = (style: string, text: string): string => `<span class="tag ${style}">${escape(text)}</span>`;
const renderAlert = ([style, text]: readonly [string, string]): string => `<p class="tag ${style}">${escape(text)}</p>`;

export function htmlReport(report: Report): string {
  const groups = groupsOf(report);
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Rehearsal: ${escape(report.title)}</title><style>${STYLE}</style>
<main><h1 class="${report.verdict}">${escape(headline(report))}</h1>
${[...problemsOf(report), ...doubtsOf(report)].map(renderAlert).join('\n')}
${renderGroups(groups)}
${sectionsOf(report).map(renderSection).join('\n')}
${renderGrid(report, groups.flat())}
<h2>About this rehearsal</h2>
<p>Simulated on a copy from ${escape(report.takenAt)}, with the seeds ${report.seeds.join(', ')}.
${escape(notesOf(report).join(' '))}</p></main></html>
`;
}

const renderSection = ({ title, lines }: Section): string =>
  `<h2>${escape(title)}</h2><ul>${lines.map((line) => `<li>${escape(line)}</li>`).join('')}</ul>`;

function renderGroups(groups: readonly Group[]): string {
  if (groups.length === 0) return '';
  const findings = groups.flat();
  const end = Math.ceil(1.2 * Math.max(10, ...findings.map(({ outcome }) => outcome?.timeline.at(-1)![0] ?? 0)));
  const articles = groups.map((group) => {
    const lines = group[0].details.map((detail) => `<p>${escape(detail).replace(/^\w+:/, '<b>$&</b>')}</p>`);
    return `<article>${lines.join('')}${group.map((finding) => renderFinding(finding, end)).join('\n')}</article>`;
  });
  const harmed = findings.filter(({ effect }) => verdictOfEffect(effect) === 'harm').length;
  return `<h2>Findings by cause: ${harmed} with harm, ${findings.length - harmed} unknown</h2>
<p>Each timeline counts ready pods over ${secondsText(end)}: ${tag('safe', 'all')} ${tag('fewer', 'fewer')}
${tag('harm', 'too few')} ${tag('unknown', 'unknown')}</p>
${articles.join('\n')}`;
}

function renderFinding({ workload, effect, summary, outcome, patch }: Finding, end: number): string {
  const fix = patch && `<details><summary>Patch</summary><pre>${escape(JSON.stringify(patch))}</pre></details>`;
  return `<div class="finding"><h3>${renderName(workload)}</h3><div class="bar">${outcome ? renderBar(outcome, end) : ''}</div>
<div>${tag(verdictOfEffect(effect), summary)}${fix ?? ''}</div></div>`;
}

function renderBar({ effect, downSeconds, timeline, ready, doubts, budget }: Outcome, end: number): string {
  if (effect === 'unknown' || (effect === 'down' && downSeconds === undefined))
    return '<span class="unknown" style="flex:1">unknown</span>';
  const parts = timeline.map(([at, count], i) => {
    const seconds = (timeline[i + 1]?.[0] ?? end) - at;
    const isTooFew = count === 0 || (!!budget && count < Math.min(budget.needed, ready.before));
    const level = isTooFew ? 'harm' : count < ready.wanted ? 'fewer' : doubts.length > 0 ? 'unknown' : 'safe';
    return seconds > 0 ? `<span class="${level}" style="flex:${seconds}" title="from ${at} s">${count}</span>` : '';
  });
  return parts.join('');
}

function renderGrid(report: Report, findings: readonly Finding[]): string {
  const columns = report.scenarios.map(({ outcomes }) => new Map(outcomes.map((it) => [it.workload, it])));
  const names = new Set([...findings.map((it) => it.workload), ...columns.flatMap((it) => [...it.keys()])]);
  if (columns.length === 0 || names.size === 0) return '';
  const doubted = new Set(report.weaknesses?.filter(({ result }) => result === 'unknown').map((it) => it.workload));
  const renderCell = (name: string, outcome: Outcome | undefined) => {
    const verdict = outcome && verdictOfEffect(outcome.effect);
    if (verdict !== 'harm' && (doubted.has(name) || (report.weaknesses && report.doubts.length > 0)))
      return '<td class="unknown">unknown</td>';
    return outcome ? `<td class="${verdict}">${effectText(outcome)}</td>` : '<td>–</td>';
  };
  const rows = [...names].slice(0, CELLS_MAX / columns.length).map((name) => {
    const cells = columns.map((column) => renderCell(name, column.get(name)));
    return `<tr><th scope="row">${renderName(name)}</th>${cells.join('')}</tr>`;
  });
  const heads = report.scenarios.map(({ title }) => `<th>${escape(title)}</th>`);
  const key =
    'Only the failures that can do harm were simulated. A dash means that the workload keeps or regains its pods.';
  const rest = names.size > rows.length ? ` The JSON report has ${names.size - rows.length} more workloads.` : '';
  return `<h2>${report.weaknesses ? 'Workloads and failures' : 'Affected workloads'}</h2>
<p>${report.weaknesses ? key : ''}${rest}</p>
<section tabindex="0"><table><thead><tr><th>Workload</th>${heads.join('')}</tr></thead>
<tbody>${rows.join('\n')}</tbody></table></section>`;
}
