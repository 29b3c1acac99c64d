/**
 * Logins with a bearer token or OIDC. The session token is the user's token in encrypted form, so gateways need to share
 * only a key, and the API itself does not accept what the browser stores.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { Random } from '../../../runtime/process/random.js';
import type { LoginOptions, LoginRequest, OidcStart } from '../../../schemas/dashboard/protocol.js';
import { BadRequestError, UnauthorizedError } from '../../../schemas/errors.js';
import { parseWebToken } from '../../../gateway/access/jwt/web-token.js';
import type { OidcClient, OidcTokens } from './oidc-client.js';
import { SESSION_TTL_MS, type Session, type Sessions } from './sessions.js';

interface Sealed extends Session {
  readonly refreshToken?: string | undefined;
}

export interface TokenSessionDependencies {
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Pick<Random, 'bytes' | 'uuid'>;
  readonly logger: Pick<Logger, 'warn'>;
  /** Whether the API accepts the token. */
  readonly accepts: (bearer: string) => Promise<boolean>;
  readonly oidc?: Pick<OidcClient, 'authorizationUrl' | 'redeem' | 'refresh' | 'revoke'> | undefined;
}

const CIPHER = 'aes-256-gcm';
const [IV_BYTES, TAG_BYTES] = [12, 16];
const LOGOUTS_MAX = 10_000;

export class TokenSessions implements Sessions {
  readonly methods: LoginOptions['methods'];
  /** The first encrypts. The previous one still decrypts, so that a certificate renewal logs nobody out. */
  #keys: readonly Buffer[] = [];
  readonly #loggedOut = new Set<string>();

  constructor(private readonly deps: TokenSessionDependencies) {
    this.methods = deps.oidc ? ['oidc', 'token'] : ['token'];
  }

  /** Derives the key from a secret that all gateways of the dashboard have. */
  useSecret(secret: Uint8Array): void {
    const key = Buffer.from(hkdfSync('sha256', secret, '', 'troupe dashboard session', 32));
    if (!this.#keys[0]?.equals(key)) this.#keys = [key, ...this.#keys.slice(0, 1)];
  }

  async startOidc(): Promise<OidcStart> {
    return { url: await this.#oidc.authorizationUrl() };
  }

  async logIn(request: LoginRequest, current: string): Promise<string> {
    const fresh = { id: this.deps.random.uuid(), expiresMs: this.deps.clock.now() + SESSION_TTL_MS };
    switch (request.method) {
      case 'link':
        throw new BadRequestError('this dashboard does not accept login links');
      case 'token': {
        const bearer = request.token.trim().replace(/^bearer\s+/i, '');
        if (!/^[!-~]+$/.test(bearer) || !(await this.deps.accepts(bearer)))
          throw new UnauthorizedError('The cluster did not accept this token. It may be incomplete or have expired.');
        return this.#seal({ ...fresh, bearer });
      }
      case 'oidc': {
        const tokens = await this.#oidc.redeem(request.code, request.verifier);
        if (parseWebToken(tokens.idToken)?.claims['nonce'] !== request.nonce)
          throw new UnauthorizedError('The ID token belongs to another login. Try again.');
        return this.#sealOidc(fresh, tokens);
      }
      case 'refresh': {
        const session = this.find(current);
        if (!session?.refreshToken) throw new UnauthorizedError('The session has expired. Log in again.');
        return this.#sealOidc(session, await this.#oidc.refresh(session.refreshToken));
      }
    }
  }

  find(token: string): Sealed | undefined {
    const session = this.#open(token);
    return session && session.expiresMs > this.deps.clock.now() ? session : undefined;
  }

  /** Only this process remembers the logout. It does not wait for the provider, which may be unreachable. */
  logOut(token: string): void {
    const session = this.#open(token);
    if (!session) return;
    if (this.#loggedOut.size >= LOGOUTS_MAX) this.#loggedOut.delete(this.#loggedOut.values().next().value!);
    this.#loggedOut.add(session.id);
    if (session.refreshToken === undefined) return;
    this.deps.oidc
      ?.revoke(session.refreshToken)
      .catch((error: Error) =>
        this.deps.logger.warn({ error: error.message }, 'failed to revoke a refresh token at logout'),
      );
  }

  /** Also returns an expired session, whose refresh token may still be valid. */
  #open(token: string): Sealed | undefined {
    const bytes = Buffer.from(token, 'base64url');
    const [session] = this.#keys.flatMap((key) => unseal(bytes, key) ?? []);
    return session && !this.#loggedOut.has(session.id) ? session : undefined;
  }

  get #oidc(): NonNullable<TokenSessionDependencies['oidc']> {
    if (!this.deps.oidc) throw new BadRequestError('OIDC login is not configured: set --dashboard-oidc-client-id');
    return this.deps.oidc;
  }

  async #sealOidc({ id, expiresMs }: Session, { idToken, refreshToken }: OidcTokens): Promise<string> {
    if (!(await this.deps.accepts(idToken)))
      throw new UnauthorizedError(
        "The cluster did not accept the provider's ID token. The API server's log has the reason.",
      );
    const halfLifeMs = (this.deps.clock.now() + Number(parseWebToken(idToken)?.claims['exp']) * 1000) / 2;
    const refreshMs = refreshToken !== undefined && halfLifeMs < expiresMs ? halfLifeMs : undefined;
    return this.#seal({ id, expiresMs, bearer: idToken, refreshToken, refreshMs });
  }

  #seal(session: Sealed): string {
    const iv = this.deps.random.bytes(IV_BYTES);
    const cipher = createCipheriv(CIPHER, this.#keys[0]!, iv);
    const text = Buffer.concat([cipher.update(JSON.stringify(session)), cipher.final()]);
    return Buffer.concat([iv, cipher.getAuthTag(), text]).toString('base64url');
  }
}

function unseal(bytes: Buffer, key: Buffer): Sealed | undefined {
  try {
    const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, IV_BYTES), { authTagLength: TAG_BYTES });
    decipher.setAuthTag(bytes.subarray(IV_BYTES, IV_BYTES + TAG_BYTES));
    const text = Buffer.concat([decipher.update(bytes.subarray(IV_BYTES + TAG_BYTES)), decipher.final()]);
    return JSON.parse(text.toString());
  } catch {
    return undefined;
  }
}
