/** The conditions of ServiceExports and ServiceImports. Pure. */
import type { MergedService } from '../../../../schemas/multicluster/merge-exports.js';
import { serviceLimits } from '../../../../schemas/multicluster/multicluster-service.js';
import type { Condition } from '../../../../schemas/meta/object.js';
import type { OwnExport } from './exported-service.js';
import type { Obstacle } from './import-endpoints.js';

const SHOWN_MAX = 5;

const condition = (type: string, isTrue: boolean, reason: string, message: string): Condition => ({
  type,
  status: isTrue ? 'True' : 'False',
  reason,
  message,
});

const shown = (items: readonly string[], separator: string) =>
  items.slice(0, SHOWN_MAX).join(separator) + (items.length > SHOWN_MAX ? ` and ${items.length - SHOWN_MAX} more` : '');

export interface ExportFacts {
  readonly cluster: string;
  readonly isPublished: boolean;
  readonly isStored: boolean;
  readonly isBarred: boolean;
  readonly gatewayProblem: string | undefined;
}

function readiness(own: OwnExport, facts: ExportFacts): Condition {
  const { cluster, isPublished, isStored, isBarred, gatewayProblem } = facts;
  const failed = (message: string) => condition('Ready', false, 'Failed', message);
  const { exportsMax, exportCharsMax, endpointsMax } = serviceLimits;
  if (!own.service) return failed('The export is not valid.');
  if (!isPublished) return failed(`A member can export ${exportsMax} Services, in ${exportCharsMax / 1_000} kB.`);
  if (isBarred) return failed(`The hub's namespace does not permit the cluster ${cluster}.`);
  if (gatewayProblem !== undefined) return failed(gatewayProblem);
  if (!isStored) return condition('Ready', false, 'Pending', 'The hub has not stored the export yet.');
  const message = own.isTruncated ? `Only ${endpointsMax} of the endpoints are exported.` : 'The Service is exported.';
  return condition('Ready', true, 'Exported', message);
}

function conflict(merged: MergedService | undefined): Condition {
  if (!merged?.conflicts.size) return condition('Conflict', false, 'NoConflicts', 'No export differs.');
  const details = Array.from(merged.conflicts, ([reason, clusters]) => `${reason} in ${shown(clusters, ', ')}`);
  const message = `The oldest export, in ${merged.sources[0]!.cluster}, takes precedence: ${details.join('; ')}.`;
  return condition('Conflict', true, [...merged.conflicts.keys()].join(','), message);
}

export const exportConditions = (
  own: OwnExport,
  merged: MergedService | undefined,
  facts: ExportFacts,
): Condition[] => [
  own.service
    ? condition('Valid', true, 'Valid', 'The Service can be exported.')
    : condition('Valid', false, own.reason, own.message),
  readiness(own, facts),
  conflict(own.service && merged),
];

export function importConditions(error: string | undefined, obstacles: readonly Obstacle[]): Condition[] {
  const reasons = [...new Set(obstacles.map(({ reason }) => reason))].join(',');
  const details = shown(
    obstacles.map(({ cluster, message }) => `${cluster}: ${message}`),
    '; ',
  );
  const ready = error === undefined;
  const all = condition('Reachable', true, 'Reachable', 'All exporting clusters are in use.');
  return [
    condition('Ready', ready, ready ? 'Ready' : 'Failed', error ?? 'The Service is imported.'),
    obstacles.length > 0
      ? condition('Reachable', false, reasons, details)
      : ready
        ? all
        : { ...all, status: 'Unknown', reason: 'NotReady', message: '' },
  ];
}
