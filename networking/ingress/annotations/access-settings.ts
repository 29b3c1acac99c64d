/** The annotations that restrict access to an Ingress. If one cannot be enforced, the Ingress rejects all requests. */
import type { ProxyFilters } from '../../proxy/proxy-filters.js';
import type { AnnotationValues } from './annotation-values.js';
import { type ClientCertificateSettings, clientCertificateSettings } from './client-certificate-settings.js';
import { type ForwardAuthSettings, forwardAuthSettings } from './forward-auth-settings.js';

export interface AccessSettings {
  readonly filters: Pick<ProxyFilters, 'allowedSources' | 'deniedSources' | 'satisfiesAny'>;
  readonly login?: { readonly secret: string; readonly realm: string } | undefined;
  readonly forwardAuth?: ForwardAuthSettings | undefined;
  readonly clientCertificate?: ClientCertificateSettings | undefined;
}

const SOURCE_RANGES = ['allowlist-source-range', 'whitelist-source-range', 'denylist-source-range'];
const LOGIN_DETAILS = ['auth-secret', 'auth-secret-type', 'auth-realm'];
export const accessAnnotations = [...SOURCE_RANGES, 'auth-type', ...LOGIN_DETAILS, 'satisfy'];

export function accessSettings(values: AnnotationValues): AccessSettings {
  const allowed = values.ranges('allowlist-source-range') ?? values.ranges('whitelist-source-range');
  const denied = values.ranges('denylist-source-range');
  // An empty list is usually a forgotten template value. ingress-nginx denies all requests too.
  for (const name of SOURCE_RANGES.filter(
    (candidate) => values.names.includes(candidate) && values.text(candidate) === undefined,
  ))
    if (name === 'denylist-source-range' || !allowed) values.reject(name, 'is empty');
  const satisfiesAny = values.oneOf('satisfy', ['all', 'any']) === 'any';
  const isForAll = !satisfiesAny && allowed?.includes('0.0.0.0/0') && allowed.includes('::/0');
  return {
    filters: {
      ...(allowed && !isForAll && { allowedSources: allowed }),
      ...(denied && { deniedSources: denied }),
      ...(satisfiesAny && { satisfiesAny }),
    },
    login: loginOf(values),
    forwardAuth: forwardAuthSettings(values),
    clientCertificate: clientCertificateSettings(values),
  };
}

export const restrictsAccess = ({ filters, login, forwardAuth, clientCertificate }: AccessSettings): boolean =>
  [filters.allowedSources, filters.deniedSources, login, forwardAuth, clientCertificate].some(Boolean);

function loginOf(values: AnnotationValues): AccessSettings['login'] {
  values.requireFor('auth-type', LOGIN_DETAILS);
  if (!values.oneOf('auth-type', ['basic'])) return undefined;
  const secret = values.token('auth-secret');
  if (!secret) return values.reject('auth-secret', 'must name a Secret');
  values.oneOf('auth-secret-type', ['auth-file', 'auth-map']); // The format is detected from the Secret's keys.
  const realm = values.text('auth-realm')?.replace(/^"(.*)"$/, '$1') || 'Authentication Required';
  return { secret, realm: realm.replaceAll(/[^ -~]/g, '?') };
}
