/** Decides whether the response to a request may be cached, and under which key. Pure. */
import { parseQuery } from '../../schemas/go/url-escapes.js';

export interface ApiRead {
  readonly path: string;
  /** Selectors and format. Equal for a list, its pages and its watches, so that they share one cache entry. */
  readonly variant: string;
  readonly isCollection: boolean;
  /** '' if any version will do. */
  readonly version: string;
  /** The request is for the state at `version`, rather than for one that is at least as new. */
  readonly isExact: boolean;
  readonly continueToken: string;
  readonly watch: WatchOptions | undefined;
}

interface WatchOptions {
  readonly sendsInitialEvents: boolean;
  readonly allowsBookmarks: boolean;
  /** 0 if absent. */
  readonly timeoutSeconds: number;
}

/** Captures the name of an object. Other subresources, such as logs and proxies, do not match. */
const RESOURCE =
  /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?!watch\/)(?:namespaces\/[^/]+\/(?!status$))?[^/]+(?:\/([^/]+)(?:\/status|\/scale)?)?$/;
/** Health and metrics endpoints are left out, because an old answer would be a wrong one. */
const DOCUMENT = /^\/(?:version|api(?:\/[^/]+)?|apis(?:\/[^/]+){0,2}|openapi\/.+|openid\/.+|\.well-known\/.+)$/;
/** Parameters that select neither objects nor their format. */
const NEUTRAL =
  /^(?:watch|limit|continue|timeout|timeoutSeconds|resourceVersion(?:Match)?|allowWatchBookmarks|sendInitialEvents|pretty|fieldManager|fieldValidation|force)$/;
/** The path and variant are kept in memory as a key. */
const KEY_LENGTH_MAX = 4_096;

/** Returns undefined if the response is never cached. */
export function parseRead(target: string, accept = ''): ApiRead | undefined {
  const [, path = '', text = ''] = /^([^?]*?)\/?(?:\?(.*))?$/s.exec(target) ?? [];
  const resource = RESOURCE.exec(path);
  if (!resource && !DOCUMENT.test(path)) return undefined;
  const query = parseQuery(text);
  // Go's parser skips malformed parameters, and a skipped selector would give two requests one key.
  if ([...query.values()].flat().length !== text.split('&').filter(Boolean).length) return undefined;
  const get = (name: string) => query.get(name)?.[0] ?? '';
  const flag = (name: string) => (query.has(name) ? !/^(?:0|false)$/i.test(get(name)) : undefined);
  const isCollection = resource !== null && resource[1] === undefined;
  const selectors = [...query].filter(([name, values]) => !NEUTRAL.test(name) && values.join('') !== '');
  const variant = JSON.stringify([formatOf(accept), ...selectors.sort(([a], [b]) => (a < b ? -1 : 1))]);
  if ((flag('watch') && !isCollection) || path.length + variant.length > KEY_LENGTH_MAX) return undefined;
  const version = get('resourceVersion') === '0' ? '' : get('resourceVersion');
  const match = get('resourceVersionMatch');
  const watch = flag('watch')
    ? {
        sendsInitialEvents: flag('sendInitialEvents') ?? version === '',
        allowsBookmarks: flag('allowWatchBookmarks') ?? false,
        timeoutSeconds: /^\d+$/.test(get('timeoutSeconds')) ? Number(get('timeoutSeconds')) : 0,
      }
    : undefined;
  const isPaged = !/^0*$/.test(get('limit'));
  const isExact = !watch && version !== '' && (match === 'Exact' || (match === '' && isPaged));
  return { path, variant, isCollection, version, isExact, continueToken: get('continue'), watch };
}

/** Binary formats are left out: clients that prefer them also accept JSON, which is what gateways send. */
function formatOf(accept: string): string {
  const ranges = (accept || '*/*')
    .replaceAll(/\s|;stream=watch/g, '')
    .replaceAll('as=PartialObjectMetadataList', 'as=PartialObjectMetadata')
    .replaceAll('*/*', 'application/json')
    .split(',');
  return [...new Set(ranges.filter((range) => !/protobuf|cbor/.test(range)))].join();
}

/** Compares resourceVersions. False if either is not a number. */
export const isAtMost = (version: string, other: string): boolean =>
  /^\d{1,20}$/.test(version) && /^\d{1,20}$/.test(other) && BigInt(version) <= BigInt(other);
