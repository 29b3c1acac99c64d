/** A watched list of whole objects. For tables and for anything that can be large, use a window instead. */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiError } from '../api/api-error.js';
import { type Live, type Publisher, toApiError, useLive } from './live.js';
import { type Resource, resourcePath, typeOf } from './resource.js';
import { useKind } from './use-discovery.js';
import { useUserNamespaces } from './use-user-namespaces.js';
import { type ListRequest, type ObjectList, WatchedList } from './watched-list.js';

export interface ListOptions {
  readonly namespace?: string;
  /** Without any namespace, lists the whole cluster or, if that is forbidden, the user's namespaces. */
  readonly namespaces?: readonly string[];
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
  /** Per namespace that is listed. Defaults to 500. */
  readonly limit?: number;
  readonly metadataOnly?: boolean;
}

/** Each namespace needs a stream of its own. */
const NAMESPACES_MAX = 20;
const LIMIT_MAX = 5_000;

type List = ObjectList<KubeObject>;

/** Forbidden namespaces are left out, unless all are. */
function watchAll(publisher: Publisher<List>, requests: readonly ListRequest[], isCut: boolean): void {
  const results: (List | ApiError | undefined)[] = requests.map(() => undefined);
  const update = (index: number, result: List | ApiError) => {
    results[index] = result;
    if (results.includes(undefined)) return;
    const lists = results.filter((each): each is List => !(each instanceof Error));
    const errors = results.filter((each): each is ApiError => each instanceof Error);
    const error = errors.find(({ code }) => code !== 403) ?? (lists.length === 0 ? errors[0] : undefined);
    if (error) return publisher.fail(error);
    const isTruncated = isCut || lists.some((list) => list.isTruncated);
    publisher.publish({ items: lists.flatMap(({ items }) => items), isTruncated });
  };
  for (const [index, list] of requests.entries()) {
    const fail = (error: unknown) => update(index, toApiError(error));
    void new WatchedList(list, { signal: publisher.signal, publish: (data) => update(index, data), fail }).start();
  }
}

function useListIn(resource: Resource | undefined, namespaces: readonly string[], options: ListOptions): Live<List> {
  const { labelSelector, fieldSelector, metadataOnly } = options;
  const limit = Math.min(options.limit ?? 500, LIMIT_MAX);
  const scopes = namespaces.length > 0 ? namespaces.toSorted().slice(0, NAMESPACES_MAX) : [undefined];
  const requests =
    resource &&
    scopes.map((scope) => ({ path: resourcePath(resource, scope), labelSelector, fieldSelector, limit, metadataOnly }));
  return useLive<List>(requests && `list ${namespaces.length} ${JSON.stringify(requests)}`, (publisher) =>
    watchAll(publisher, requests!, namespaces.length > NAMESPACES_MAX),
  );
}

/** Without a resource, nothing is loaded. */
export function useList<T = KubeObject>(
  resource: Resource | undefined,
  options: ListOptions = {},
): Live<ObjectList<T>> {
  const namespaces = options.namespace ? [options.namespace] : (options.namespaces ?? []);
  const requested = useListIn(resource, namespaces, options);
  const own = useUserNamespaces();
  const isForbidden = namespaces.length === 0 && requested.error?.code === 403;
  const kind = useKind(resource && typeOf(resource));
  const isNarrowed = isForbidden && kind.data?.namespaced === true;
  const ownNames = own.data?.namespaces ?? [];
  const narrowed = useListIn(isNarrowed && ownNames.length > 0 ? resource : undefined, ownNames, options);
  if (isForbidden && (own.isLoading || kind.isLoading)) return { data: undefined, error: undefined, isLoading: true };
  return (narrowed.isLoading || narrowed.data ? narrowed : requested) as Live<ObjectList<T>>;
}
