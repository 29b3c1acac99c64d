/** Downloads and decodes what Helm stores for a revision: JSON, compressed with gzip, in base64 twice. */
import { parseBoundedJson } from '../../../schemas/helm/parse-bounded-json.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ApiError } from '../../api/api-error.js';
import { request } from '../../api/request.js';
import { resourcePath, resources } from '../../data/resource.js';
import type { ReleaseRevision } from './release.js';

export interface RevisionSummary {
  readonly chart: string;
  readonly chartVersion: string;
  readonly appVersion: string;
  /** Helm's account of the operation, or its error. */
  readonly description: string;
}

/** Everything but the summary can contain credentials. */
export interface ReleasePayload {
  readonly summary: RevisionSummary;
  readonly values: unknown;
  readonly defaults: unknown;
  readonly manifest: string;
  readonly notes: string;
}

/** A Secret holds 1 MiB, which gzip can expand a thousandfold. */
const DECOMPRESSED_MIB_MAX = 32;
/** Leaves two of a browser's six connections to other requests. */
const DOWNLOADS_MAX = 4;
const NAME_LENGTH_MAX = 100;
const DESCRIPTION_LENGTH_MAX = 2_000;

const lanes: Promise<unknown>[] = [];
let started = 0;

/** Rejects with an ApiError, whose code is 422 if the Secret is not a readable release. */
export function loadPayload({ secret }: ReleaseRevision, signal: AbortSignal): Promise<ReleasePayload> {
  const load = async () => {
    signal.throwIfAborted();
    const { data } = await request<KubeObject>(resourcePath(resources.secrets, secret.namespace, secret.name), {
      signal,
    });
    return decode(data?.release ?? '').catch((error: unknown) => {
      const cause = error instanceof RangeError ? error.message : "its content is not in Helm's format";
      throw new ApiError({ code: 422, message: `Cannot read the Secret ${secret.name}: ${cause}.` });
    });
  };
  const lane = started++ % DOWNLOADS_MAX;
  const result = (lanes[lane] ?? Promise.resolve()).then(load);
  // The lane must not keep the payload.
  lanes[lane] = result.then(
    () => undefined,
    () => undefined,
  );
  return result;
}

async function decode(base64: string): Promise<ReleasePayload> {
  const bytes = Uint8Array.from(atob(atob(base64)), (character) => character.charCodeAt(0));
  const isCompressed = bytes[0] === 0x1f && bytes[1] === 0x8b;
  const release = parseBoundedJson(isCompressed ? await gunzip(bytes) : new TextDecoder().decode(bytes));
  const at = (...path: string[]) =>
    path.reduce<unknown>((value, key) => (value as Record<string, unknown> | null | undefined)?.[key], release);
  const text = (...path: string[]) => (typeof at(...path) === 'string' ? (at(...path) as string) : '');
  const ofChart = (field: string) => text('chart', 'metadata', field).slice(0, NAME_LENGTH_MAX);
  if (!at('info')) throw new TypeError('not a release');
  return {
    summary: {
      chart: ofChart('name'),
      chartVersion: ofChart('version'),
      appVersion: ofChart('appVersion'),
      description: text('info', 'description').slice(0, DESCRIPTION_LENGTH_MAX),
    },
    values: at('config'),
    defaults: at('chart', 'values'),
    manifest: text('manifest'),
    notes: text('info', 'notes'),
  };
}

/** A browser inflates each input chunk whole, so small chunks keep it from running far past the limit. */
const CHUNK_BYTES = 4_096;

async function gunzip(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  let offset = 0;
  const input = new ReadableStream<BufferSource>({
    pull(controller) {
      if (offset >= bytes.length) return controller.close();
      controller.enqueue(bytes.subarray(offset, (offset += CHUNK_BYTES)));
    },
  });
  const reader = input.pipeThrough(new DecompressionStream('gzip')).getReader();
  const decoder = new TextDecoder();
  let [text, size] = ['', 0];
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    size += chunk.value.length;
    if (size > DECOMPRESSED_MIB_MAX * 2 ** 20) {
      await reader.cancel();
      throw new RangeError(`it expands to more than ${DECOMPRESSED_MIB_MAX} MiB`);
    }
    text += decoder.decode(chunk.value, { stream: true });
  }
  return text + decoder.decode();
}
