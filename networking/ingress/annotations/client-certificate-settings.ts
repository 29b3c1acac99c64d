/** The `auth-tls-*` annotations: client certificate authentication for the hosts of an Ingress. */
import type { ClientCertificateFilter } from '../../proxy/proxy-filters.js';
import type { AnnotationValues } from './annotation-values.js';

export interface ClientCertificateSettings {
  /** The Secret with `ca.crt` and, optionally, `ca.crl`. */
  readonly secret: string;
  readonly check: ClientCertificateFilter;
}

const DETAILS = [
  'auth-tls-verify-depth',
  'auth-tls-match-cn',
  'auth-tls-error-page',
  'auth-tls-pass-certificate-to-upstream',
];
export const clientCertificateAnnotations = ['auth-tls-secret', 'auth-tls-verify-client', ...DETAILS];

/** OpenSSL accepts no longer chain. */
const DEPTH_MAX = 100;
/** As in ingress-nginx. */
const DEPTH_DEFAULT = 1;

const MODES = { on: 'required', optional: 'optional', optional_no_ca: 'unverified' } as const;

export function clientCertificateSettings(values: AnnotationValues): ClientCertificateSettings | undefined {
  const verify = values.oneOf('auth-tls-verify-client', ['on', 'off', 'optional', 'optional_no_ca']);
  const subject = values.line('auth-tls-match-cn');
  if (verify === 'off')
    return subject
      ? values.reject('auth-tls-match-cn', 'cannot match while auth-tls-verify-client is "off"')
      : undefined;
  const secret = values.token('auth-tls-secret');
  if (!secret) {
    if (verify || subject) return values.reject('auth-tls-secret', 'must name a Secret with ca.crt');
    values.requireFor('auth-tls-secret', DETAILS);
    return undefined;
  }
  const errorPage = values.template('auth-tls-error-page');
  if (errorPage && !/^https?:\/\//.test(errorPage))
    return values.reject('auth-tls-error-page', 'must be an absolute URL');
  const intermediatesMax = values.number('auth-tls-verify-depth', DEPTH_MAX) ?? DEPTH_DEFAULT;
  return {
    secret,
    check: {
      mode: MODES[verify ?? 'on'],
      intermediatesMax,
      ...(subject && { subject }),
      ...(errorPage && { errorPage }),
      ...(values.flag('auth-tls-pass-certificate-to-upstream') && { isForwarded: true }),
    },
  };
}
