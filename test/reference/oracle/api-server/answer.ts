/** Reduces a response to what two correct servers must agree on: without times, UIDs and allocated values. */
import type { Json, Response } from './api-client.js';
import { sortedJson } from '../kubernetes/mechanism.js';

export interface Answer {
  readonly status: number;
  /** Why the request was refused. It is shown, but not compared. */
  readonly message?: string;
  /** The fields of an apply's conflicts. */
  readonly conflicts?: readonly string[];
  readonly warnings: readonly string[];
  readonly object?: Json;
  /** One line for each field that a manager owns. */
  readonly managedFields?: readonly string[];
  /** Whether the resourceVersion differs from that of the previous answer. */
  readonly isWritten?: boolean;
}

/** Controllers in both API servers write the status of these kinds, at any moment. */
export const WRITTEN_IN_BACKGROUND = ['APIService', 'CustomResourceDefinition', 'FlowSchema'];

const UID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;
/** Generated objects have times in 2020. */
const CURRENT_TIME = /(?!2020)\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;
const CLUSTER_IP = /\b10\.(9[6-9]|10\d|11[01])\.\d+\.\d+/g;
const NODE_PORT = /("(?:nodePort|healthCheckNodePort)":)3\d{4}\b/g;

const mask = (value: Json): Json =>
  JSON.parse(
    JSON.stringify(value)
      .replaceAll(UID, 'UID')
      .replaceAll(CURRENT_TIME, 'TIME')
      .replaceAll(CLUSTER_IP, 'CLUSTER-IP')
      .replaceAll(NODE_PORT, '$130000'),
  );

function pathsOf(fields: Json, prefix: string): string[] {
  const entries = Object.entries(fields ?? {});
  if (entries.length === 0) return [prefix];
  return entries.flatMap(([key, inner]) =>
    key === '.' ? [prefix] : pathsOf(inner, `${prefix}.${key.replace(/^f:/, '')}`),
  );
}

const linesOf = ({ manager, operation, apiVersion, subresource, fieldsV1 }: Json): string[] =>
  pathsOf(fieldsV1, `${manager} ${operation} ${apiVersion}${subresource ? ` /${subresource}` : ''} `);

/** The API gives their order no meaning. */
function withSortedRules({ resourceRules, nonResourceRules, ...status }: Json): Json {
  const sort = (rules: Json[]) => rules.map(sortedJson).sort();
  return { ...status, resourceRules: sort(resourceRules), nonResourceRules: sort(nonResourceRules) };
}

function refusalOf({ status, body, warnings }: Response): Answer {
  const causes: Json[] = body.details?.causes ?? [];
  const conflicts = causes
    .filter(({ reason }) => reason === 'FieldManagerConflict')
    .map(({ field }) => field as string);
  return mask({ status, message: body.message?.slice(0, 600), conflicts: conflicts.sort(), warnings });
}

export function answerOf(response: Response, previousVersion: string | undefined): Answer {
  const { status, body, warnings } = response;
  if (status >= 300) return refusalOf(response);
  const { resourceVersion, managedFields = [], ...metadata } = body.metadata ?? {};
  const object = { ...body, metadata };
  if (metadata.generateName && metadata.name?.length === metadata.generateName.length + 5) metadata.name = 'GENERATED';
  if (body.kind === 'SelfSubjectRulesReview') object.status = withSortedRules(body.status);
  if (!WRITTEN_IN_BACKGROUND.includes(body.kind)) {
    const isWritten = Boolean(resourceVersion) && resourceVersion !== previousVersion;
    return mask({ status, warnings, object, managedFields: managedFields.flatMap(linesOf).sort(), isWritten });
  }
  const owners = managedFields.filter(({ subresource }: Json) => subresource !== 'status');
  return mask({
    status,
    warnings,
    object: { ...object, status: undefined },
    managedFields: owners.flatMap(linesOf).sort(),
  });
}
