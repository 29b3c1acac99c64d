/** Content negotiation: chooses a response format from the Accept header and the formats that an endpoint supports. */
import { NotAcceptableError } from './http-errors.js';
import type { ApiRequest } from './api-request.js';

/** One media range of an Accept header. */
interface MediaRange {
  readonly type: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly quality: number;
}

/** The representation of the objects in a response. */
export type Shape = 'object' | 'table' | 'partial' | 'partialList';
export type Encoding = 'json' | 'yaml';

export interface Negotiated {
  readonly encoding: Encoding;
  readonly shape: Shape;
  readonly pretty: boolean;
  /** apiVersion of the Table or PartialObjectMetadata: `meta.k8s.io/v1`. */
  readonly metaVersion: string;
}

const PROTOBUF = 'application/vnd.kubernetes.protobuf';
const ACCEPTED = ['application/json', 'application/yaml'];
const CACHED_HEADERS_MAX = 256;
const PLAIN: Negotiated = { encoding: 'json', shape: 'object', pretty: false, metaVersion: 'meta.k8s.io/v1' };

const parsedHeaders = new Map<string, readonly MediaRange[]>();

function parseRange(text: string): MediaRange {
  const [type = '', ...rest] = text.split(';').map((part) => part.trim());
  const parameters: Record<string, string> = {};
  for (const part of rest) {
    const equals = part.indexOf('=');
    if (equals > 0) parameters[part.slice(0, equals).trim().toLowerCase()] = part.slice(equals + 1).trim();
  }
  const quality = parameters['q'] === undefined ? 1 : Number(parameters['q']);
  return { type: type.toLowerCase(), parameters, quality: Number.isNaN(quality) ? 1 : quality };
}

/** Parses an Accept header into media ranges, most preferred first. */
export function mediaRanges(accept: string): readonly MediaRange[] {
  const known = parsedHeaders.get(accept);
  if (known) return known;
  const ranges = accept
    .split(',')
    .filter((part) => part.trim() !== '')
    .map(parseRange)
    .filter(({ quality }) => quality > 0)
    .sort((a, b) => b.quality - a.quality);
  // The client controls the keys, so the cache must be bounded.
  if (parsedHeaders.size >= CACHED_HEADERS_MAX) parsedHeaders.clear();
  parsedHeaders.set(accept, ranges);
  return ranges;
}

/**
 * Protobuf is served as JSON if the client accepts nothing else, because client-go chooses its decoder by the
 * response's Content-Type.
 */
function* rangesToTry(accept: string | readonly string[]): Generator<MediaRange> {
  const ranges = mediaRanges(typeof accept === 'string' ? accept : accept.join(','));
  yield* ranges;
  for (const range of ranges) if (range.type === PROTOBUF) yield { ...range, type: JSON_ONLY };
}

function encodingOf(type: string): Encoding | undefined {
  if (type === 'application/json' || type === '*/*' || type === 'application/*') return 'json';
  return type === 'application/yaml' ? 'yaml' : undefined;
}

const SHAPES: Readonly<Record<string, Shape>> = {
  Table: 'table',
  PartialObjectMetadata: 'partial',
  PartialObjectMetadataList: 'partialList',
};

function shapeOf({ parameters }: MediaRange): { shape: Shape; metaVersion: string } | undefined {
  const as = parameters['as'];
  if (as === undefined) return { shape: 'object', metaVersion: PLAIN.metaVersion };
  const shape = SHAPES[as];
  const version = parameters['v'] ?? 'v1';
  if (!shape || (parameters['g'] ?? 'meta.k8s.io') !== 'meta.k8s.io' || (version !== 'v1' && version !== 'v1beta1')) {
    return undefined;
  }
  return { shape, metaVersion: `meta.k8s.io/${version}` };
}

/** Follows the `pretty` query parameter. Without it, indents for curl, wget and browsers. */
export function wantsPretty(request: ApiRequest, pretty: string): boolean {
  if (pretty !== '') return /^(1|t|T|true|TRUE|True)$/.test(pretty);
  const agent = request.headers['user-agent'];
  return typeof agent === 'string' && /^(curl|Wget|Mozilla\/5\.0)/.test(agent);
}

/** Picks the client's most preferred range that can be served with one of `shapes`. Throws NotAcceptableError. */
export function negotiate(request: ApiRequest, pretty: string, shapes: readonly Shape[]): Negotiated {
  const accept = request.headers['accept'];
  if (accept === undefined || accept === '' || accept === JSON_ONLY) {
    return wantsPretty(request, pretty) ? { ...PLAIN, pretty: true } : PLAIN;
  }
  for (const range of rangesToTry(accept)) {
    const encoding = encodingOf(range.type);
    const shape = encoding && shapeOf(range);
    if (!shape || !shapes.includes(shape.shape)) continue;
    const isPretty = encoding === 'json' && (range.parameters['pretty'] === '1' || wantsPretty(request, pretty));
    return { encoding, pretty: isPretty, ...shape };
  }
  throw new NotAcceptableError(ACCEPTED);
}

/** True for client-go's typed clients, which ask for protobuf first and accept JSON. */
export function prefersProtobuf({ headers: { accept } }: ApiRequest): boolean {
  return typeof accept === 'string' && mediaRanges(accept)[0]?.type === PROTOBUF;
}

/** Like `negotiate`, for watch streams, which are always JSON. Throws NotAcceptableError. */
export function negotiateStream(request: ApiRequest, shapes: readonly Shape[]): Negotiated {
  const accept = request.headers['accept'];
  if (accept === undefined || accept === '' || accept === JSON_ONLY) return PLAIN;
  for (const range of rangesToTry(accept)) {
    const shape = encodingOf(range.type) === 'json' ? shapeOf(range) : undefined;
    if (shape && shapes.includes(shape.shape)) return { ...PLAIN, ...shape };
  }
  throw new NotAcceptableError([`${JSON_ONLY};stream=watch`]);
}

const JSON_ONLY = 'application/json';
