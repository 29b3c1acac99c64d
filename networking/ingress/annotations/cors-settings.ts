/** The CORS annotations. The defaults are those of ingress-nginx. */
import type { CorsPolicy } from '../../proxy/proxy-filters.js';
import type { AnnotationValues } from './annotation-values.js';

export const corsAnnotations = [
  'enable-cors',
  'cors-allow-origin',
  'cors-allow-methods',
  'cors-allow-headers',
  'cors-expose-headers',
  'cors-allow-credentials',
  'cors-max-age',
];

const METHODS = ['GET', 'PUT', 'POST', 'DELETE', 'PATCH', 'OPTIONS'];
const HEADERS = [
  'DNT',
  'Keep-Alive',
  'User-Agent',
  'X-Requested-With',
  'If-Modified-Since',
  'Cache-Control',
  'Content-Type',
  'Range',
  'Authorization',
];
const MAX_AGE_S = 1_728_000;

const SECONDS_MAX = 2 ** 31 - 1;
const ORIGIN = /^(?:\*|null|[a-z][a-z\d+.-]*:\/\/(?:(?:\*\.)?[\w.-]+|\[[\d.:a-f]+\])(?::\d+)?)$/i;

export function corsSettings(values: AnnotationValues): CorsPolicy | undefined {
  values.requireFor('enable-cors', corsAnnotations);
  if (!values.flag('enable-cors')) return undefined;
  const exposed = values.fieldNames('cors-expose-headers');
  return {
    origins: originsOf(values),
    labels: 'one',
    methods: values.fieldNames('cors-allow-methods') ?? METHODS,
    headers: values.fieldNames('cors-allow-headers') ?? HEADERS,
    ...(exposed && { exposed }),
    ...(allowsCredentials(values) && { allowsCredentials: true }),
    maxAgeSeconds: values.number('cors-max-age', SECONDS_MAX) ?? MAX_AGE_S,
  };
}

/** Invalid origins are dropped. `$http_origin` is a common way to allow every origin. */
function originsOf(values: AnnotationValues): readonly string[] {
  const origins = values.list('cors-allow-origin') ?? ['*'];
  if (origins.includes('*') || origins.includes('$http_origin')) return ['*'];
  const invalid = origins.find((origin) => !ORIGIN.test(origin));
  if (invalid !== undefined)
    values.reject(
      'cors-allow-origin',
      `contains ${JSON.stringify(invalid)}, which is not an origin such as https://a.example`,
    );
  return origins.filter((origin) => ORIGIN.test(origin));
}

/** True by default, but not if the value is invalid, such as "no". */
const allowsCredentials = (values: AnnotationValues): boolean =>
  values.flag('cors-allow-credentials') ?? !values.problems.has('cors-allow-credentials');
