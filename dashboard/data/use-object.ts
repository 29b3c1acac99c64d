/** One object, kept current. */
import { parseExactly } from '../../schemas/json/slow-json.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { ApiError } from '../api/api-error.js';
import { requestExactly } from '../api/request.js';
import { type Live, toApiError, useLive } from './live.js';
import { type Resource, resourcePath, typeOf } from './resource.js';
import { type ListResponse, metadataType, type ObjectList, WatchedList } from './watched-list.js';

async function getAsList(path: string, accept: string | undefined, signal: AbortSignal): Promise<ListResponse> {
  try {
    // An old object's own resourceVersion may be too old to watch from.
    return { metadata: {}, items: [await requestExactly<KubeObject>(path, { accept, signal })] };
  } catch (error) {
    if (toApiError(error).code === 404) return { metadata: {}, items: [] };
    throw error;
  }
}

/**
 * While the object does not exist, `error.code` is 404. The object has no managedFields. `metadataOnly` keeps a Secret's
 * values out of the page. Without a resource or a name, nothing is loaded.
 */
export function useObject<T = KubeObject>(
  resource: Resource | undefined,
  namespace: string | undefined,
  name: string | undefined,
  { metadataOnly = false }: { readonly metadataOnly?: boolean } = {},
): Live<T> {
  const path = resource && name ? resourcePath(resource, namespace, name) : undefined;
  return useLive<T>(path && `object ${path} ${metadataOnly}`, (publisher) => {
    const { signal, fail } = publisher;
    const accept = metadataOnly ? metadataType('PartialObjectMetadata') : undefined;
    const publish = ({ items: [object] }: ObjectList<KubeObject>) => {
      if (object) return publisher.publish(object as T);
      fail(new ApiError({ code: 404, reason: 'NotFound', message: `${typeOf(resource!)} "${name}" not found` }));
    };
    const list = {
      path: resourcePath(resource!, namespace),
      fieldSelector: `metadata.name=${name!.replace(/[\\,=]/g, '\\$&')}`,
      limit: 1,
      metadataOnly,
      parse: parseExactly,
      load: () => getAsList(path!, accept, signal),
    };
    void new WatchedList(list, { signal, publish, fail }).start();
  });
}
