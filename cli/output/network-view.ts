/** Formats a node's network status and connection traces as text. */
import type { Frontend } from '../../networking/services/frontends.js';
import { reportedFrontendsMax, type NetworkStatus } from '../../networking/services/network-status.js';
import { columnsOf } from '../../server/process/table.js';
import { outcomeTexts, type Step, type Trace } from '../../networking/trace/trace-connection.js';
import { isAllPorts } from '../../networking/services/all-ports.js';

const endpointsShownMax = 3;

export function formatNetworkStatus(status: NetworkStatus): string[] {
  const { node, driver, rules, zone, addresses, pods, services, routes, joinedPods, problem, changedAt, taken } =
    status;
  const facts: [string, string | undefined][] = [
    [
      'Node',
      `${node}${zone ? ` in zone ${zone}` : ''}${addresses.length > 0 ? `, addresses ${addresses.join(', ')}` : ''}`,
    ],
    ['Driver', `${driver} (${rules})`],
    ['Pods', `${pods}, ${joinedPods} attached`],
    ['Services', services],
    ['Routes', routes.map(({ to, device }) => `${to} via ${device}`).join(', ') || 'none'],
    ['Last change', changedAt ?? 'none yet'],
    ['Ports in use', taken.length > 0 ? `${taken.join(', ')}: used by other processes on this machine` : undefined],
    ['Problem', problem],
  ];
  const shown = facts.flatMap(([name, text]) => (text === undefined ? [] : `${`${name}:`.padEnd(14)}${text}`));
  return [...shown, '', ...frontendLines(status)];
}

function frontendLines({ fronts, frontsInAll }: NetworkStatus): string[] {
  if (fronts.length === 0) return ['No Service addresses on this node.'];
  const rows = fronts
    .map(({ service, front }) => [
      service,
      front.kind,
      isAllPorts(front) ? `${front.address}:*` : `${front.address}:${front.port}/${front.protocol}`,
      endpointsText(front),
    ])
    .sort(([a = '', , one = ''], [b = '', , other = '']) => (`${a} ${one}` < `${b} ${other}` ? -1 : 1));
  const left = fronts.length < reportedFrontendsMax ? 0 : frontsInAll - fronts.length;
  return [
    ...columnsOf([['SERVICE', 'KIND', 'ADDRESS', 'ENDPOINTS'], ...rows]),
    ...(left > 0 ? [`… and ${left} more; use -n to select a namespace`] : []),
  ];
}

function endpointsText({ ends, whenEmpty, affinitySeconds, sources }: Frontend): string {
  if (ends.length === 0) return whenEmpty === 'refuse' ? 'no endpoints: rejected' : 'no local endpoints: dropped';
  const shown = ends.slice(0, endpointsShownMax).map(({ address, port }) => `${address}:${port}`);
  const more = ends.length > endpointsShownMax ? [`${ends.length - endpointsShownMax} more`] : [];
  const notes = [
    ...(affinitySeconds ? [`session affinity ${affinitySeconds} s`] : []),
    ...(sources ? [`only from ${sources.join(', ')}`] : []),
  ];
  return `${[...shown, ...more].join(', ')}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

export const traceLines = ({ steps, outcome }: Trace): string[] => [...steps.flatMap(stepLines), outcomeTexts[outcome]];

/** Formats one step: the finding and, if there is a problem, the fix. */
export const stepLines = ({
  about,
  says,
  rules = [],
  remedy,
  isOpen,
}: Omit<Step, 'about'> & { readonly about: string }): string[] => [
  `${remedy ? '✗' : isOpen ? '?' : '✓'} ${about.padEnd(9)}${says}`,
  ...rules.map((rule) => `  ${''.padEnd(9)}· ${rule}`),
  ...(remedy ? [`  ${''.padEnd(9)}→ ${remedy}`] : []),
];
