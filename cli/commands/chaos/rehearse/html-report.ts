/** Renders a report as one HTML file without scripts or requests. Pure. */
import {
  EFFECTS,
  type Outcome,
  type Verdict,
  type Report,
  verdictOfEffect,
} from '../../../../simulator/rehearsal/model/report.js';
import { alertsOf, effectText, type Finding, findingsOf, headline, notesOf, secondsText } from './text-report.js';

/** Browsers become slow with larger tables. */
const CELLS_MAX = 50_000;

const STYLE = `:root { color-scheme: light dark; font: 15px/1.45 system-ui, sans-serif }
body { max-width: 76rem; margin: 2rem auto; padding: 0 1rem }
h1 { font-size: 1.4rem; padding: .7rem 1rem; border-radius: .4rem } h2 { font-size: 1.1rem; margin-top: 2rem }
.tag { display: inline-block; padding: .1rem .5rem; border-radius: .25rem }
p.tag { display: block; padding: .5rem 1rem } main { overflow-wrap: break-word; print-color-adjust: exact }
article { display: grid; grid-template-columns: minmax(0, 2fr) minmax(0, 3fr); gap: .4rem 2rem; padding: .8rem 0;
  border-top: 1px solid #8885; break-inside: avoid }
h3 { font-size: 1rem; margin: 0 0 .4rem } article p { margin: .25rem 0 0; font-size: .9rem }
.bar { display: flex; gap: 1px; text-align: center } .bar span { min-width: 2px; overflow: hidden; white-space: nowrap }
.axis { display: flex; justify-content: space-between }
section { overflow: auto; max-height: 85vh } table { font-size: .9rem }
th, td { padding: .4rem .6rem; min-width: 7rem; text-align: left } th { position: sticky; background: Canvas }
thead th { top: 0; z-index: 1 } tbody th { left: 0; font-weight: 500 }
@media (max-width: 45rem) { article { grid-template-columns: minmax(0, 1fr) } }
@media print { section { max-height: none } }
.harm { background: light-dark(#f9c6c2, #7d231d) } .safe { background: light-dark(#cdebd3, #1d4d2a) }
.fewer { background: light-dark(#fbe5a8, #614a0b) } .unknown { background: light-dark(#dcdce6, #45455a) }`;

const escape = (text: string): string => text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
const renderName = (name: string): string => escape(name).replaceAll('/', '/<wbr>');
const tag = (style: string, text: string): string => `<span class="tag ${style}">${escape(text)}</span>`;
/** A workload that is down already has no outcome. */
const effectOf = ({ outcome, summary }: Finding) => outcome?.effect ?? (summary === 'unknown' ? summary : 'staysDown');
const verdictOf = (finding: Finding): Verdict => verdictOfEffect(effectOf(finding));

export function htmlReport(report: Report): string {
  const findings = findingsOf(report).sort((a, b) => EFFECTS.indexOf(effectOf(a)) - EFFECTS.indexOf(effectOf(b)));
  const alerts = alertsOf(report).map(([style, text]) => `<p class="tag ${style}">${escape(text)}</p>`);
  return `<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Rehearsal: ${escape(report.title)}</title><style>${STYLE}</style>
<main><h1 class="${report.verdict}">${escape(headline(report))}</h1>
${alerts.join('\n')}
<p>Simulated on a copy from ${escape(report.takenAt)}, with the seeds ${report.seeds.join(', ')}.
${escape(notesOf(report).join(' '))}</p>
${renderFindings(findings)}
${renderGrid(report, findings)}</main></html>
`;
}

function renderFindings(findings: readonly Finding[]): string {
  if (findings.length === 0) return '';
  const end = Math.ceil(1.2 * Math.max(10, ...findings.map(({ outcome }) => outcome?.timeline.at(-1)![0] ?? 0)));
  const axis = `<small class="axis"><span>0 s</span><span>${secondsText(end)}</span></small>`;
  const articles = findings.map((finding) => {
    const { workload, summary, details, outcome } = finding;
    const timeline = outcome ? `<div class="bar">${renderBar(outcome, end)}</div>${axis}` : '';
    const lines = details.map((detail) => `<p>${escape(detail).replace(/^\w+:/, '<b>$&</b>')}</p>`);
    return `<article><div><h3>${renderName(workload)}</h3>${timeline}</div>
<div>${tag(verdictOf(finding), summary)}${lines.join('')}</div></article>`;
  });
  const harmed = findings.filter((finding) => verdictOf(finding) === 'harm').length;
  return `<h2>Findings: ${harmed} with harm, ${findings.length - harmed} unknown</h2>
<p>Each timeline counts ready pods: ${tag('safe', 'all')} ${tag('fewer', 'fewer')} ${tag('harm', 'none')}
${tag('unknown', 'unknown')}</p>
${articles.join('\n')}`;
}

function renderBar({ effect, downSeconds, timeline, ready, doubts }: Outcome, end: number): string {
  if (effect === 'unknown' || (effect === 'down' && downSeconds === undefined))
    return '<span class="unknown" style="flex:1">unknown</span>';
  const parts = timeline.map(([at, count], i) => {
    const seconds = (timeline[i + 1]?.[0] ?? end) - at;
    const level = count === 0 ? 'harm' : count < ready.wanted ? 'fewer' : doubts.length > 0 ? 'unknown' : 'safe';
    return seconds > 0 ? `<span class="${level}" style="flex:${seconds}" title="from ${at} s">${count}</span>` : '';
  });
  return parts.join('');
}

function renderGrid(report: Report, findings: readonly Finding[]): string {
  const columns = report.scenarios.map(({ outcomes }) => new Map(outcomes.map((it) => [it.workload, it])));
  const names = new Set([...findings.map((it) => it.workload), ...columns.flatMap((it) => [...it.keys()])]);
  if (columns.length === 0 || names.size === 0) return '';
  const doubted = new Set(report.weaknesses?.filter(({ doubts }) => doubts.length > 0).map((it) => it.workload));
  const renderCell = (name: string, outcome: Outcome | undefined) => {
    const verdict = outcome && verdictOfEffect(outcome.effect);
    if (verdict !== 'harm' && (doubted.has(name) || report.doubts.length > 0))
      return '<td class="unknown">unknown</td>';
    return outcome ? `<td class="${verdict}">${effectText(outcome)}</td>` : '<td>–</td>';
  };
  const rows = [...names].slice(0, CELLS_MAX / columns.length).map((name) => {
    const cells = columns.map((column) => renderCell(name, column.get(name)));
    return `<tr><th scope="row">${renderName(name)}</th>${cells.join('')}</tr>`;
  });
  const heads = report.scenarios.map(({ title }) => `<th>${escape(title)}</th>`);
  const key = 'Only the failures that can take a workload down were simulated. A dash means that no pod changed.';
  const rest = names.size > rows.length ? ` The JSON report has ${names.size - rows.length} more workloads.` : '';
  return `<h2>${report.weaknesses ? 'Workloads and failures' : 'Affected workloads'}</h2>
<p>${report.weaknesses ? key : ''}${rest}</p>
<section tabindex="0"><table><thead><tr><th>Workload</th>${heads.join('')}</tr></thead>
<tbody>${rows.join('\n')}</tbody></table></section>`;
}
