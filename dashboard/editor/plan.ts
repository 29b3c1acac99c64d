/** Checks the editor's text with a strict dry run, and saves it. */
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';
import { FIELD_MANAGER } from '../actions/target.js';
import { ApiError } from '../api/api-error.js';
import { requestExactly, type RequestOptions, withQuery } from '../api/request.js';
import { resourcePath } from '../data/resource.js';
import type { Kind } from '../data/use-discovery.js';
import { withoutLastApplied } from '../details/last-applied.js';
import type { ObjectRef } from '../shell/details.js';
import { type Manifest, ManifestError, parseManifests, rangeOfField, type TextProblem } from './manifest-text.js';
import {
  type Choices,
  type Conflict,
  createMergePatch,
  mergeThreeWay,
  toJsonPatch,
} from '../../schemas/patch/three-way-merge.js';
import { asPlainConflict, plainKeysOf, withoutStringData, withStringData } from './string-data.js';

/** What saving would do. */
export interface Plan {
  readonly before: string;
  readonly after: string;
  readonly warnings: readonly string[];
  readonly conflicts: readonly Conflict[];
  /** Whether the object was changed by somebody else since editing began. */
  readonly isMerged?: boolean;
  /** Set if this plan replaces one that was no longer right when the user saved it. */
  readonly isRenewed?: boolean;
  /** Returns the saved object, or a new plan if the object has changed in a way that needs another look. */
  readonly save: () => Promise<ObjectRef | Plan>;
}

export interface Original {
  readonly uid: string;
  /** The object when editing began, from `editable`. */
  readonly base: JsonObject;
}

interface Prepared {
  readonly theirs: JsonObject;
  readonly uid: string;
  readonly conflicts: readonly Conflict[];
  readonly patch: JsonObject;
  /** The patch, on the condition that the object is still as it was read. */
  readonly request: RequestOptions;
}

/** Controllers can write an object between our read and our write. */
const ATTEMPTS_MAX = 5;
const SERVER_METADATA = new Set(['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'managedFields']);

/** The object without the fields that the server maintains. */
export function editable(kind: Kind, object: KubeObject): JsonObject {
  const { apiVersion, kind: kindName, metadata, status, ...rest } = withoutLastApplied(object);
  const own = Object.fromEntries(Object.entries(metadata).filter(([key]) => !SERVER_METADATA.has(key)));
  return {
    apiVersion,
    kind: kindName,
    metadata: own,
    ...rest,
    ...(status !== undefined && !kind.subresources.includes('status') && { status }),
  };
}

function problemsOf({ status, message }: ApiError, manifest: Manifest): TextProblem[] {
  const at = (field: string, text: string): TextProblem => ({ message: text, ...rangeOfField(manifest, field) });
  const unknown = [...message.matchAll(/unknown field \\?"([^"\\]+)/g)].map(([, field]) =>
    at(field!, `Unknown field ${field}`),
  );
  if (unknown.length > 0) return unknown;
  const [, found, field, expected] =
    /cannot unmarshal (.*?) into .*?field \w*\.(\S+) of type (\S+)/.exec(message) ?? [];
  if (field) return [at(field, `${field}: expected ${expected}, but found ${found}`)];
  const causes = status.details?.causes ?? [];
  return causes.flatMap((cause) => (cause.field ? [at(cause.field, `${cause.field}: ${cause.message}`)] : []));
}

/** Sends a write with strict validation. Throws ManifestError for errors in fields, and otherwise ApiError. */
export async function write(
  path: string,
  manifest: Manifest,
  dryRun: boolean,
  options: RequestOptions,
): Promise<KubeObject> {
  const query = { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict', dryRun: dryRun ? 'All' : undefined };
  return requestExactly<KubeObject>(withQuery(path, query), { ...options, changesNothing: dryRun }).catch(
    (error: unknown) => {
      const problems = error instanceof ApiError && [400, 422].includes(error.code) ? problemsOf(error, manifest) : [];
      throw problems.length > 0 ? new ManifestError(problems) : error;
    },
  );
}

function parseEdited(text: string, base: JsonObject): Manifest {
  const [manifest, ...more] = parseManifests(text);
  if (!manifest || more.length > 0) throw new ManifestError([{ message: 'The text must contain exactly one object.' }]);
  const read = (object: JsonObject, field: string): unknown =>
    field.split('.').reduce<unknown>((value, key) => (isJsonObject(value) ? value[key] : undefined), object);
  const changed = ['apiVersion', 'kind', 'metadata.name', 'metadata.namespace'].filter(
    (field) => read(base, field) !== read(manifest.value, field),
  );
  if (changed.length === 0) return manifest;
  throw new ManifestError(
    changed.map((field) => ({
      message: `${field} cannot be changed. Create a new object instead.`,
      ...rangeOfField(manifest, field),
    })),
  );
}

/** Removing the visible annotations must not remove the hidden one with them. */
function withAnnotations(object: JsonObject): JsonObject {
  const metadata = object['metadata'] as JsonObject;
  return { ...object, metadata: { ...metadata, annotations: metadata['annotations'] ?? {} } };
}

/** Merges the user's changes into the current object, and sends only the difference. Throws like `write`. */
export async function planEdit(
  kind: Kind,
  ref: ObjectRef,
  original: Original,
  text: string,
  choices: Choices,
): Promise<Plan> {
  const manifest = parseEdited(text, original.base);
  const path = resourcePath(kind, kind.namespaced ? ref.namespace : undefined, ref.name);

  async function prepare(): Promise<Prepared> {
    const latest = await requestExactly<KubeObject>(path);
    const theirs = editable(kind, latest);
    const [base, mine, current] = [original.base, withoutStringData(manifest.value), theirs].map(withAnnotations);
    const { merged, conflicts } = mergeThreeWay(base!, mine!, current!, choices);
    const patch = createMergePatch(current!, merged);
    const { resourceVersion, uid } = latest.metadata;
    const body = [
      ...toJsonPatch(latest, patch),
      { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
    ];
    const request = { method: 'PATCH', contentType: 'application/json-patch+json', body } as const;
    return { theirs, uid, conflicts, patch, request };
  }

  const reviewed = await retryOnConflict(async () => {
    const prepared = await prepare();
    const warnings = prepared.uid === original.uid ? [] : ['The object was deleted and created again since you began.'];
    const result = await write(path, manifest, true, {
      ...prepared.request,
      onWarning: (warning) => warnings.push(warning),
    });
    return { ...prepared, warnings, result };
  });
  const outcome = editable(kind, reviewed.result);
  const save = (): Promise<ObjectRef | Plan> =>
    retryOnConflict(async () => {
      const now = await prepare();
      // If a response is lost, the repeated request conflicts with the one that saved the change.
      const isSaved = deepEqual(now.theirs, outcome) || (deepEqual(now.patch, {}) && now.conflicts.length === 0);
      if (isSaved && now.uid === reviewed.uid) return ref;
      if (!deepEqual([now.patch, now.conflicts, now.uid], [reviewed.patch, reviewed.conflicts, reviewed.uid]))
        return { ...(await planEdit(kind, ref, original, text, choices)), isRenewed: true };
      await write(path, manifest, false, now.request);
      return ref;
    });
  const { theirs, warnings, conflicts } = reviewed;
  const plainKeys = plainKeysOf(manifest.value);
  return {
    before: yamlText(withStringData(theirs, plainKeys)),
    after: yamlText(withStringData(outcome, plainKeys)),
    warnings,
    conflicts: conflicts.map((conflict) => asPlainConflict(conflict, plainKeys)),
    isMerged: !deepEqual(theirs, original.base),
    save,
  };
}

async function retryOnConflict<T>(attempt: () => Promise<T>): Promise<T> {
  for (let attempts = 1; ; attempts++) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 409 || attempts === ATTEMPTS_MAX) throw error;
    }
  }
}
