/** Formats the placement of a DaemonSet as text. */
import { columnsOf } from '../../../server/process/table.js';
import type { DaemonPlacement } from './daemon-placement.js';
import { indented } from './placement-view.js';
import { remedyRows } from '../../../schemas/placement/remedies.js';

const NAMES_MAX = 3;

export function daemonLines(shown: DaemonPlacement): string[] {
  const { daemonSet, nodes, wanted, served, waiting, lacking, staying, skipped } = shown;
  const name = daemonSet.split('/').at(-1);
  return [
    `DaemonSet:    ${daemonSet}`,
    `Status:       running on ${served} of ${wanted} eligible nodes; the cluster has ${nodes}`,
    ...(lacking.length > 0
      ? ['', `Nodes without a pod yet: ${someOf(lacking)}. If this persists, \`describe daemonset ${name}\` shows why.`]
      : []),
    ...(waiting.length > 0
      ? [
          '',
          'Waiting:',
          ...table(
            ['POD', 'FOR', 'WHY'],
            waiting.map(({ pod, node, message }) => [pod, node, message]),
          ),
        ]
      : []),
    ...(staying.length > 0 ? ['', `Nodes that keep their pod, but would not get a new one: ${someOf(staying)}.`] : []),
    ...(skipped.length > 0
      ? ['', 'Skipped nodes:', ...table(['NODES', 'FOR EXAMPLE', 'NEEDED'], remedyRows(skipped.map(shortened)))]
      : []),
  ];
}

const someOf = (names: readonly string[]): string =>
  `${names.slice(0, NAMES_MAX).join(', ')}${names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''}`;

const shortened = <T extends { readonly names: readonly string[] }>(group: T): T => ({
  ...group,
  names: group.names.slice(0, NAMES_MAX),
});

const table = (head: readonly string[], rows: readonly (readonly string[])[]) => indented(columnsOf([head, ...rows]));
