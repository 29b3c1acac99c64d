/** A ManifestFile records what was applied from one file of the manifests directory. Its CRD is installed on first use. */
import type { KubeObject } from '../meta/object.js';
import { ownDefinition } from '../monitoring/destination-schema.js';

/** On each applied object: the path of its file in the directory. An object without it is never pruned. */
export const FILE_ANNOTATION = 'troupe.dev/manifest-file';
/** Marks an object that existed before a file defined it. It is never pruned. */
export const ADOPTED_ANNOTATION = 'troupe.dev/manifest-adopted';

/** `namespace` is as the file specifies it, so it may be missing or, on a cluster-scoped kind, meaningless. */
export interface InventoryEntry {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface FileCopy {
  readonly node: string;
  readonly hash: string;
}

export interface FileCondition {
  readonly type: 'Applied' | 'Consistent';
  readonly status: 'True' | 'False' | 'Unknown';
  /** `Waiting` is a failure that usually passes, such as a kind that is not served yet. */
  readonly reason: 'Applied' | 'Applying' | 'Invalid' | 'Failed' | 'Waiting' | 'FileRemoved' | 'Same' | 'CopyDiffers';
  readonly message: string;
  readonly lastTransitionTime?: string | undefined;
}

export interface ManifestFileStatus {
  readonly node?: string | undefined;
  readonly hash?: string | undefined;
  readonly inventory?: readonly InventoryEntry[];
  readonly copies?: readonly FileCopy[];
  readonly signature?: string;
  readonly warnings?: readonly string[];
  readonly conditions?: readonly FileCondition[];
}

export interface ManifestFile extends KubeObject {
  readonly spec: { readonly file: string };
  readonly status?: ManifestFileStatus;
}

const text = { type: 'string' };
const described = (description: string) => ({ description, ...text });
const listOf = (description: string, properties: object) => ({
  description,
  type: 'array',
  items: { type: 'object', properties },
});
const applied = (field: string) => `.status.conditions[?(@.type=="Applied")].${field}`;

export const manifestFileDefinition = ownDefinition({
  kind: 'ManifestFile',
  description: 'The state of a file in the manifests directory. Troupe writes it. Deleting it deletes no other object.',
  spec: {
    type: 'object',
    required: ['file'],
    properties: { file: described('The path of the file in the manifests directory.') },
    'x-kubernetes-validations': [{ rule: 'self == oldSelf', message: 'spec is immutable' }],
  },
  status: {
    type: 'object',
    properties: {
      node: described('The control-plane node whose copy of the file is applied.'),
      hash: described("The SHA-256 of the file's objects."),
      inventory: listOf('The objects that the file has or had.', {
        apiVersion: text,
        kind: text,
        namespace: text,
        name: text,
      }),
      copies: listOf('The other control-plane nodes that have the file.', { node: text, hash: text }),
      signature: described('Authenticates node, hash, inventory and copies, which are ignored without it.'),
      warnings: { description: 'Settings that have no effect, and warnings of the API.', type: 'array', items: text },
      conditions: listOf('Applied, and Consistent if other nodes have the file.', {
        type: text,
        status: text,
        reason: text,
        message: text,
        lastTransitionTime: text,
      }),
    },
  },
  columns: [
    { name: 'File', type: 'string', jsonPath: '.spec.file', priority: 1 },
    { name: 'Node', type: 'string', jsonPath: '.status.node' },
    { name: 'Status', type: 'string', jsonPath: applied('reason') },
    { name: 'Message', type: 'string', jsonPath: applied('message') },
  ],
});
