/** Applies EndpointSlice changes. Creates come first, so that no endpoint is briefly missing. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import type { EndpointSlice } from '../../../../schemas/kinds/networking/endpoint-slice.js';
import { controllerRef, type KubeObject, keyOfObject } from '../../../../schemas/meta/object.js';
import { inBatches } from '../../in-batches.js';
import { isNamespaceTerminating, unlessGone } from '../../write-errors.js';
import type { SliceChanges, SliceContent } from './next-slices.js';
import { SLICES } from './slice-view.js';

type Texts = Readonly<Record<string, string>>;

export interface SliceMetadata {
  readonly labels: Texts;
  /** Maps a slice's current annotations to the desired ones. */
  readonly annotations: (before: Texts | undefined) => Texts;
}

const contentOf = ({ addressType, ports, endpoints }: SliceContent) => ({
  addressType,
  endpoints: [...endpoints],
  ports: [...ports],
});

function draftOf(owner: KubeObject, content: SliceContent, { labels, annotations }: SliceMetadata) {
  const { name, namespace } = owner.metadata;
  const metadata = {
    generateName: `${name}-`,
    namespace,
    labels: { ...labels },
    annotations: { ...annotations(undefined) },
    ownerReferences: [controllerRef(owner)],
  };
  return { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, ...contentOf(content) };
}

function replacementOf(owner: KubeObject, slice: EndpointSlice, content: SliceContent, wanted: SliceMetadata) {
  const metadata = {
    ...slice.metadata,
    labels: { ...wanted.labels },
    annotations: { ...wanted.annotations(slice.metadata.annotations) },
    ownerReferences: [controllerRef(owner)],
  };
  return { ...slice, metadata, ...contentOf(content) };
}

/** Creates no slices if the owner or its namespace is terminating. */
export async function writeSlices(
  client: ResourceClient,
  owner: KubeObject,
  { written, removed }: SliceChanges,
  metadata: SliceMetadata,
): Promise<void> {
  const created = owner.metadata.deletionTimestamp ? [] : written.filter(({ slice }) => !slice);
  try {
    await inBatches(created, (content) => client.create(SLICES, draftOf(owner, content, metadata)));
  } catch (error) {
    if (isNamespaceTerminating(error)) return;
    throw error;
  }
  await inBatches(written, async (content) => {
    if (content.slice) await client.replace(SLICES, replacementOf(owner, content.slice, content, metadata));
  });
  await removeSlices(client, removed);
}

export function removeSlices(client: ResourceClient, slices: Iterable<EndpointSlice>): Promise<void> {
  return inBatches([...slices], (slice) =>
    unlessGone(client.delete(SLICES, keyOfObject(slice), { preconditions: { uid: slice.metadata.uid } })),
  );
}
