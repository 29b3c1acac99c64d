/**
 * Proxies before the API that have found out who somebody is, and say it in headers, as in Kubernetes
 * (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#authenticating-proxy). Only those are believed that have a certificate of an authority for proxies.
 */
import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../schemas/custom/ca-bundle.js';
import { dropNames, type NamingHeaders, namedUser } from './naming-headers.js';
import { STRANGER, type User } from './user.js';

export interface ProxyRules {
  readonly headers: NamingHeaders;
  /** Common names of proxies; without any, everybody for whom the authorities have signed is one. */
  readonly names: readonly string[];
}

/** Each is found again by the same headers, since much is kept by user. */
const USERS_MAX = 1_000;

export class TrustedProxies {
  #authorities: readonly X509Certificate[] = [];
  readonly #users = new Map<string, User>();
  readonly #listeners: (() => void)[] = [];

  constructor(private readonly rules: ProxyRules) {}

  get authorities(): readonly X509Certificate[] {
    return this.#authorities;
  }

  /** From now on these authorities count, also for connections that there are. Throws an Error for text without a certificate. */
  trust(pem: string): void {
    const certificates = certificatesIn(pem).map((one) => new X509Certificate(one));
    if (certificates.length === 0) throw new Error('there is no certificate in it');
    this.#authorities = certificates;
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` whenever there are other authorities. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Whoever has shown a certificate that is valid by one of all authorities; undefined where that for users (PEM) has signed it. */
  clientOf(certificate: X509Certificate, commonName: string, userCaPem: string): ProxyClient | undefined {
    if (certificatesIn(userCaPem).some((one) => isSignedBy(certificate, new X509Certificate(one)))) return undefined;
    return new ProxyClient(this, certificate, commonName);
  }

  isAllowed(commonName: string): boolean {
    return this.rules.names.length === 0 || this.rules.names.includes(commonName);
  }

  /** Whom the headers name; STRANGER where that is nobody. */
  userIn(raw: readonly string[], untilMs: number): User {
    const user = namedUser(this.rules.headers, raw);
    if (!user) return STRANGER;
    const id = JSON.stringify([user, untilMs]);
    const known = this.#users.get(id);
    if (known) return known;
    if (this.#users.size >= USERS_MAX) this.#users.clear();
    // Whose own certificates are refused may still come through a proxy.
    const found = { ...user, certificate: { fromMs: Number.POSITIVE_INFINITY, untilMs } };
    this.#users.set(id, found);
    return found;
  }

  /** The API has no use for them. */
  dropNames(headers: Record<string, unknown>): void {
    dropNames(this.rules.headers, headers);
  }
}

/** The other end of a connection, with a certificate that is no user's. */
export class ProxyClient {
  #judgedBy: readonly X509Certificate[] | undefined;
  #isTrusted = false;

  constructor(
    private readonly proxies: TrustedProxies,
    private readonly certificate: X509Certificate,
    private readonly commonName: string,
  ) {}

  /** `raw`: names and values of a request's headers by turns. */
  userIn(raw: readonly string[]): User {
    const { authorities } = this.proxies;
    if (this.#judgedBy !== authorities) {
      this.#judgedBy = authorities;
      this.#isTrusted =
        this.proxies.isAllowed(this.commonName) && authorities.some((one) => isSignedBy(this.certificate, one));
    }
    return this.#isTrusted ? this.proxies.userIn(raw, Date.parse(this.certificate.validTo)) : STRANGER;
  }
}

const isSignedBy = (certificate: X509Certificate, authority: X509Certificate): boolean =>
  certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
