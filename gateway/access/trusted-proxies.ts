/**
 * Authenticating proxies, which pass the user's identity in headers
 * (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#authenticating-proxy). A proxy is trusted
 * only if its certificate is signed by a proxy CA.
 */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../schemas/custom/ca-bundle.js';
import { removeIdentityHeaders, type RequestHeaderNames, userFromHeaders } from './request-header-auth.js';
import { UNIDENTIFIED, type User } from './user.js';

export interface ProxyRules {
  readonly headers: RequestHeaderNames;
  /** The allowed common names. If empty, any certificate from a proxy CA is accepted. */
  readonly names: readonly string[];
}

/** Bounds the user cache. Equal headers must yield the same User object, because other caches are keyed by it. */
const USERS_MAX = 1_000;

export class TrustedProxies {
  #cas: readonly X509Certificate[] = [];
  readonly #users = new Map<string, User>();
  readonly #listeners: (() => void)[] = [];

  constructor(private readonly rules: ProxyRules) {}

  get cas(): readonly X509Certificate[] {
    return this.#cas;
  }

  /** Replaces the trusted CAs, also for open connections. Throws if the PEM contains no certificate. */
  trust(pem: string): void {
    const certificates = certificatesIn(pem).map((encoded) => new X509Certificate(encoded));
    if (certificates.length === 0) throw new Error('no certificate found');
    this.#cas = certificates;
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` whenever the CAs are replaced. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /**
   * Treats a client whose certificate TLS has verified as a possible proxy. Returns undefined if a CA in `userCaPem`
   * signed the certificate.
   */
  clientOf(certificate: X509Certificate, commonName: string, userCaPem: string): ProxyClient | undefined {
    if (certificatesIn(userCaPem).some((encoded) => isSignedBy(certificate, new X509Certificate(encoded))))
      return undefined;
    return new ProxyClient(this, certificate, commonName);
  }

  isAllowed(commonName: string): boolean {
    return this.rules.names.length === 0 || this.rules.names.includes(commonName);
  }

  /** Returns the user that the headers name, or STRANGER if they name none. */
  userIn(raw: readonly string[], untilMs: number): User {
    const user = userFromHeaders(this.rules.headers, raw);
    if (!user) return UNIDENTIFIED;
    const id = JSON.stringify([user, untilMs]);
    const known = this.#users.get(id);
    if (known) return known;
    if (this.#users.size >= USERS_MAX) this.#users.clear();
    // Revoking a user's own certificates does not block access through a proxy.
    const found = { ...user, certificate: { fromMs: Number.POSITIVE_INFINITY, untilMs } };
    this.#users.set(id, found);
    return found;
  }

  /** Removes the identity headers, which the API no longer needs. */
  removeIdentityHeaders(headers: Record<string, unknown>): void {
    removeIdentityHeaders(this.rules.headers, headers);
  }
}

/** The peer of a connection whose certificate is not a user certificate. */
export class ProxyClient {
  #verifiedAgainst: readonly X509Certificate[] | undefined;
  #isTrusted = false;

  constructor(
    private readonly proxies: TrustedProxies,
    private readonly certificate: X509Certificate,
    private readonly commonName: string,
  ) {}

  /** `raw` alternates the names and values of a request's headers. */
  userIn(raw: readonly string[]): User {
    const { cas } = this.proxies;
    if (this.#verifiedAgainst !== cas) {
      this.#verifiedAgainst = cas;
      this.#isTrusted = this.proxies.isAllowed(this.commonName) && cas.some((ca) => isSignedBy(this.certificate, ca));
    }
    return this.#isTrusted ? this.proxies.userIn(raw, Date.parse(this.certificate.validTo)) : UNIDENTIFIED;
  }
}

const isSignedBy = (certificate: X509Certificate, ca: X509Certificate): boolean =>
  certificate.checkIssued(ca) && certificate.verify(ca.publicKey);
