/** Applies objects server-side: namespaces and CRDs first, then the rest in their order. */
import { text } from 'node:stream/consumers';
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { pathOf, ResourceTypes } from '../../client/resource-types.js';
import type { ApiObject } from '../../client/session.js';
import { warningsOf } from '../../client/transport/read-response.js';
import { unknownKindMessage } from '../../schemas/custom/crd-bundles.js';
import { ADOPTED_ANNOTATION, FILE_ANNOTATION } from '../../schemas/manifests/manifest-file.js';
import { isHelmChart } from './embed-archive.js';
import { chooseDefinitions, entryOf, keyOf } from './object-keys.js';
import type { Manifest } from './parse-manifests.js';
import { hashOf } from './plan-files.js';
import { CONFIG_ANNOTATION } from './translate-k3s-chart.js';

export interface Failure {
  readonly file: string;
  /** A function, because finding the line parses the document again. */
  readonly describe: () => string;
  /** It usually passes without a change of the file. */
  readonly isTransient: boolean;
}

/** What was applied, by object key. A retry skips these objects. */
export type AppliedObjects = Map<string, { file: string; hash: string; warnings: readonly string[] }>;

export interface ApplyContext {
  readonly client: ClusterClient;
  readonly applied: AppliedObjects;
  /** The files that have no error of their own. */
  readonly validFiles: ReadonlySet<string>;
  readonly signal: AbortSignal;
}

/** One manager for all files, so that an object keeps no stale fields when it moves to another file. */
const APPLY = { fieldManager: 'troupe-manifests', force: 'true', fieldValidation: 'Strict' };
const TIMEOUT_MS = 60_000;
const FIRST_KINDS = ['Namespace', 'CustomResourceDefinition'];

/** Continues after an object fails. Rejects if the API is unreachable or `signal` aborts. */
export async function applyObjects(
  context: ApplyContext,
  known: ResourceTypes,
  manifests: readonly Manifest[],
): Promise<readonly Failure[]> {
  const failures: Failure[] = [];
  const applyAll = async (types: ResourceTypes, isFirst: boolean) => {
    const stage = manifests.filter(({ object }) => FIRST_KINDS.includes(object.kind) === isFirst);
    const { chosen, conflicting } = chooseDefinitions(types.all, stage);
    for (const { manifest, other } of conflicting)
      failures.push(failure(manifest, `it is defined differently in ${other.file}, so neither is applied`));
    for (const manifest of chosen) {
      context.signal.throwIfAborted();
      const failed = await applyObject(context, types, manifest).catch((error: unknown) => rejected(manifest, error));
      if (failed) failures.push(failed);
    }
    return chosen.length > 0;
  };
  const mayHaveNewTypes = await applyAll(known, true);
  await applyAll(mayHaveNewTypes ? await ResourceTypes.of(context.client) : known, false);
  return failures;
}

const failure = ({ file, describe }: Manifest, message: string, field = '', isTransient = false): Failure => ({
  file,
  describe: () => describe(message, field),
  isTransient,
});

async function applyObject(
  { client, applied, validFiles }: ApplyContext,
  types: ResourceTypes,
  manifest: Manifest,
): Promise<Failure | undefined> {
  const { object, file } = manifest;
  const type = types.find(object.apiVersion, object.kind);
  if (!type) return failure(manifest, unknownKindMessage(object.apiVersion, object.kind), 'kind', true);
  const namespace = type.namespaced ? object.metadata.namespace || 'default' : undefined;
  const annotations: Record<string, string> = { ...object.metadata.annotations, [FILE_ANNOTATION]: file };
  const body = { ...object, metadata: { ...object.metadata, namespace, annotations } };
  const [key, hash] = [keyOf(types.all, entryOf(object)), hashOf(body)];
  if (applied.get(key)?.hash === hash) return undefined;
  applied.delete(key);
  const where = pathOf(type, namespace, object.metadata.name);
  const live = await client.find<ApiObject>(where);
  const marks = live?.metadata.annotations ?? {};
  if (live && (!marks[FILE_ANNOTATION] || marks[ADOPTED_ANNOTATION])) annotations[ADOPTED_ANNOTATION] = 'true';
  if (isHelmChart(object) && annotations[CONFIG_ANNOTATION] === undefined) {
    // The release would be upgraded without the values of a file that was only deleted or broken.
    const config = marks[CONFIG_ANNOTATION];
    const fix = 'restore that file, or leave only a comment in it';
    if (config !== undefined && !validFiles.has(config))
      return failure(manifest, `its HelmChartConfig was in ${config}, which is missing or broken; ${fix}`);
  }
  const call = { query: APPLY, body, contentType: 'application/apply-patch+yaml' };
  const response = await client.open('PATCH', where, call, TIMEOUT_MS);
  await text(response);
  const warnings = warningsOf(response).map((warning) => manifest.describe(warning));
  applied.set(key, { file, hash, warnings });
  return undefined;
}

/** The first field that a message names, in the forms that validation, strict decoding and apply use. */
const FIELD = /is invalid: \[?([\w.[\]/-]+):|unknown field "([^"]+)"| (\.[\w.[\]="/,-]+): /;

function rejected(manifest: Manifest, error: unknown): Failure {
  if (!(error instanceof ServerError)) throw error;
  const { code = 0, message = error.message } = error.status;
  const field = FIELD.exec(message)?.slice(1).find(Boolean);
  // A namespace may be missing, or a webhook not running yet. A manifest of the wrong shape gets a 500 too.
  const isTransient = field === undefined && (code === 404 || code === 429 || code >= 500);
  return failure(manifest, withoutContent(message, manifest.object), field, isTransient);
}

/** The API quotes the request or a value, but the message goes to the log, the ManifestFile and alert receivers. */
function withoutContent(message: string, { kind }: ApiObject): string {
  const cause = message
    .replace(/^failed to create typed patch object \([^)]*\): /, '')
    .replace(/^.* is invalid: patch: Invalid value: ".*\}": /s, '')
    .replace(/, got &value\.\w+\{.*/g, '');
  return kind === 'Secret' ? cause.replace(/Invalid value: "(?:\\.|[^"\\])*"/g, 'Invalid value') : cause;
}
