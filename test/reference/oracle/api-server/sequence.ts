/** The requests for one object. A sequence is plain data, and does not depend on any server's answers. */
import type { Json } from './api-client.js';
import type { Edit } from './edits.js';

export interface Step {
  /** For reports, such as `server-side apply`. */
  readonly name: string;
  /** `STORE` makes `apiVersion` the storage version. */
  readonly method: 'POST' | 'GET' | 'PUT' | 'PATCH' | 'DELETE' | 'STORE';
  readonly apiVersion: string;
  readonly subresource?: string;
  readonly query?: string;
  readonly contentType?: string;
  readonly body?: Json;
  /** Instead of `body`: the object is read, edited and sent back. */
  readonly edits?: readonly Edit[];
}

export interface Sequence {
  /** `Deployment#3`, or a manifest's file. `--only` selects by it. */
  readonly title: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly hasWebhook: boolean;
  /** The object is not removed after the last step. */
  readonly isKept: boolean;
  readonly steps: readonly Step[];
}

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Adds the annotation of `kubectl apply`. */
export function withLastApplied(manifest: Json): Json {
  const annotations = { ...manifest.metadata?.annotations, [LAST_APPLIED]: `${JSON.stringify(manifest)}\n` };
  return { ...manifest, metadata: { ...manifest.metadata, annotations } };
}

export function collectionPath({ namespace, plural }: Sequence, apiVersion: string): string {
  const root = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  return `${root}${namespace ? `/namespaces/${namespace}` : ''}/${plural}`;
}
