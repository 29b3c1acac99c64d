import { parseQuery } from '../../go/url-escapes.js';
import { type GoUrl, parseUrl, requestUriError } from '../../go/url.js';
import { Failure } from '../values/failure.js';
import { ItemList } from '../values/list-value.js';
import { EntryMap } from '../values/map-value.js';
import { Extension, type Value } from '../values/value.js';
import { sameSizeCost } from './costs.js';
import type { Definition } from './overload.js';

class Url extends Extension {
  readonly typeName = 'kubernetes.URL';

  #text: string | undefined;

  constructor(readonly url: GoUrl) {
    super();
  }

  get text(): string {
    this.#text ??= this.url.toString();
    return this.#text;
  }

  equals(other: Url): boolean {
    return this.text === other.text;
  }
}

/** Kubernetes validates the text as a request URI, which has no fragment, and then parses it as a general URL. */
function parse(text: string): Url {
  const url = requestUriError(text) ?? parseUrl(text);
  if (typeof url === 'string') throw new Failure(`URL parse error during conversion from string: ${url}`);
  return new Url(url);
}

function queryOf(query: string): EntryMap {
  const entries = new Map<string, readonly [Value, ItemList]>();
  for (const [key, values] of parseQuery(query)) entries.set(key, [key, new ItemList(values)]);
  return new EntryMap(entries);
}

/** Kubernetes charges a constant for a getter, but unescaping takes time proportional to the result. */
function getter(name: string, part: 'host' | 'hostname' | 'port' | 'escapedPath'): Definition {
  return [
    `${URL_TYPE} ${name}(): string`,
    ([{ url }], meter) => {
      const text: string = url[part];
      meter.chargeText(part === 'escapedPath' ? text.length : url.host.length - HOST_LENGTH_FREE);
      return text;
    },
  ];
}

/** The maximum length of a DNS name with a port. */
const HOST_LENGTH_FREE = 260;
const URL_TYPE = 'kubernetes.URL';

export const urlFunctions: readonly Definition[] = [
  [`url(string): ${URL_TYPE}`, ([text]) => parse(text), sameSizeCost],
  ['isURL(string): bool', ([text]) => requestUriError(text) === undefined, { ...sameSizeCost, estimated: () => 1 }],
  [`${URL_TYPE} getScheme(): string`, ([{ url }]) => url.scheme],
  getter('getHost', 'host'),
  getter('getHostname', 'hostname'),
  getter('getPort', 'port'),
  getter('getEscapedPath', 'escapedPath'),
  [
    `${URL_TYPE} getQuery(): map(string, list(string))`,
    ([{ url }], meter) => {
      meter.chargeText(url.rawQuery.length * 10);
      return queryOf(url.rawQuery);
    },
  ],
];
