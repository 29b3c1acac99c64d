/** Authenticates a request by its client certificate, which the transport has verified, or by its bearer token. */
import { UnauthorizedError } from '../../schemas/errors.js';
import type { ApiRequest } from '../api-request.js';
import type { CertificateValidity } from './certificate-validity.js';
import { authenticated, type User } from './user.js';

export interface TokenVerifier {
  /** Returns undefined for a token that is not, or no longer, valid. */
  verify(token: string): Promise<User | undefined> | User | undefined;
}

/** Certificates take precedence over tokens, as in Kubernetes. */
export class Authenticator {
  readonly #known = new WeakMap<User, User>();

  constructor(
    private readonly tokens: TokenVerifier | undefined,
    private readonly validity?: Pick<CertificateValidity, 'isValid'>,
  ) {}

  /** Synchronous fast path: returns the user of a connection whose certificate was already authenticated. */
  known(request: ApiRequest): User | undefined {
    const { identity } = request;
    return identity && this.#isValid(identity) ? this.#known.get(identity) : undefined;
  }

  /** Returns undefined for a request without credentials. Throws UnauthorizedError for invalid credentials. */
  async authenticate(request: ApiRequest): Promise<User | undefined> {
    const { identity } = request;
    if (identity && this.#isValid(identity)) {
      const user = this.#known.get(identity) ?? authenticated(identity);
      this.#known.set(identity, user);
      return user;
    }
    const token = bearerToken(request);
    if (token === undefined && !identity) return undefined;
    const user = token === undefined ? undefined : await this.tokens?.verify(token);
    if (!user) throw new UnauthorizedError();
    return authenticated(user);
  }

  #isValid(identity: User): boolean {
    return this.validity?.isValid(identity) ?? true;
  }
}

const PROTOCOL_PREFIX = 'base64url.bearer.authorization.k8s.io.';

function bearerToken({ headers }: ApiRequest): string | undefined {
  const { authorization } = headers;
  if (typeof authorization === 'string') return /^bearer\s+(\S+)\s*$/i.exec(authorization)?.[1];
  const protocols = headers['sec-websocket-protocol']; // Browsers can't set headers on WebSockets.
  if (typeof protocols !== 'string') return undefined;
  const protocol = protocols.split(',').find((text) => text.trim().startsWith(PROTOCOL_PREFIX));
  return protocol && Buffer.from(protocol.trim().slice(PROTOCOL_PREFIX.length), 'base64url').toString();
}
