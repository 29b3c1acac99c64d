/** Turns directories of public manifests into sequences: a dry run, `kubectl apply`, and the move to server-side apply. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { parseAllDocuments } from 'yaml';
import { APPLY_PATCH, type Json } from './api-client.js';
import { type Sequence, type Step, withLastApplied } from './sequence.js';
import { subjects } from './subjects.js';

interface Manifest {
  readonly title: string;
  readonly object: Json;
}

/**
 * Stored objects of these kinds would make the servers call other addresses, or change the answers to other manifests.
 * They are only sent as dry runs.
 */
const ACTIVE_KINDS =
  /Webhook|AdmissionPolicyBinding|^(APIService|CustomResourceDefinition|FlowSchema|LimitRange|PriorityClass|PriorityLevelConfiguration|ResourceQuota|ServiceCIDR)$/;
const DEFAULT_CLASS = /is-default-class/;

function parseFile(file: string): Json[] {
  const text = readFileSync(file, 'utf8');
  // Parsing is slow, and most files of some projects have only their own kinds.
  if (![...text.matchAll(/^kind: *["']?(\w+)/gm)].some(([, kind]) => subjects.some((one) => one.kind === kind)))
    return [];
  return parseAllDocuments(text, { version: '1.1', customTags: withoutTimestamps, logLevel: 'silent' })
    .filter(({ errors }) => errors.length === 0)
    .map((document) => document.toJS({ maxAliasCount: -1 }));
}

const withoutTimestamps = (tags: Json[]): Json[] => tags.filter(({ tag }) => !tag.endsWith('timestamp'));

function readManifests(directory: string): Manifest[] {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && /\.ya?ml$/.test(entry.name))
    .map((entry) => path.join(entry.parentPath, entry.name));
  return files
    .sort()
    .flatMap((file) =>
      parseFile(file).map((object, i) => ({ title: `${path.relative(directory, file)}#${i}`, object })),
    );
}

function stepsOf(object: Json, renamed: Json): Step[] {
  const { apiVersion } = object;
  const create = { method: 'POST', apiVersion } as const;
  const apply = { method: 'PATCH', apiVersion, contentType: APPLY_PATCH } as const;
  const dryRun = { ...create, name: 'dry run', query: 'dryRun=All', body: object };
  if (ACTIVE_KINDS.test(object.kind) || DEFAULT_CLASS.test(JSON.stringify(object.metadata))) return [dryRun];
  return [
    dryRun,
    {
      ...create,
      name: 'client-side apply',
      query: 'fieldManager=kubectl-client-side-apply',
      body: withLastApplied(renamed),
    },
    { ...apply, name: 'server-side apply', query: 'fieldManager=kubectl', body: renamed },
  ];
}

function sequenceOf({ title, object: original }: Manifest, number: number): Sequence[] {
  const subject = subjects.find(
    ({ kind, versions }) =>
      kind === original.kind && versions.some(({ apiVersion }) => apiVersion === original.apiVersion),
  );
  if (!subject) return [];
  const { kind, plural } = subject;
  const [name, namespace] = [`m${number}`, subject.namespaced ? 'manifests' : undefined];
  const object = { ...original, metadata: { ...original.metadata, namespace } };
  const steps = stepsOf(object, { ...object, metadata: { ...object.metadata, name } });
  return [{ title, kind, plural, namespace, name, hasWebhook: number % 2 === 1, isKept: true, steps }];
}

/** Each subdirectory is a project. Duplicates, and kinds that are not built in, are left out. */
export function manifestSequences(directory: string): Sequence[] {
  const manifests = readManifests(directory).filter(({ object }) => typeof object?.kind === 'string');
  const distinct = new Map(manifests.map((manifest) => [JSON.stringify(manifest.object), manifest]));
  return [...distinct.values()].flatMap(sequenceOf);
}
