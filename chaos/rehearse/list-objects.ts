/** Lists a collection page by page. */
import type { ClusterClient } from '../../client/cluster-client.js';
import type { KubeObject } from '../../schemas/meta/object.js';

export const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';

interface Page {
  readonly items: readonly KubeObject[] | null;
  readonly metadata: { readonly continue?: string };
}

export async function* listObjects(
  client: ClusterClient,
  where: string,
  accept: string,
  selectors: { readonly fieldSelector?: string; readonly labelSelector?: string } = {},
): AsyncGenerator<KubeObject> {
  let next: string | undefined;
  do {
    const page: Page = await client.json('GET', where, {
      accept,
      query: { limit: '500', continue: next, ...selectors },
    });
    yield* page.items ?? [];
    next = page.metadata.continue;
  } while (next);
}
