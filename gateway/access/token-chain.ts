/** Tries the cluster's service account tokens first, then the other verifiers. Also serves TokenReviews. */
import type { TokenIssuer } from '../verbs/token-request.js';
import type { TokenVerifier } from './authenticator.js';
import type { User } from './user.js';

export class TokenChain implements TokenIssuer, TokenVerifier {
  constructor(
    private readonly own: TokenIssuer & TokenVerifier,
    private readonly others: TokenVerifier,
  ) {}

  get issuer(): string {
    return this.own.issuer;
  }

  get audiences(): readonly string[] {
    return this.own.audiences;
  }

  get keys(): readonly object[] {
    return this.own.keys;
  }

  get secondsMax(): number | undefined {
    return this.own.secondsMax;
  }

  get keysUrl(): string | undefined {
    return this.own.keysUrl;
  }

  issue(subject: Parameters<TokenIssuer['issue']>[0]): ReturnType<TokenIssuer['issue']> {
    return this.own.issue(subject);
  }

  async verify(token: string): Promise<User | undefined> {
    return (await this.own.verify(token)) ?? this.others.verify(token);
  }

  /** A token that another verifier accepts is valid for the API's audiences, whatever audience it names. */
  async review(token: string, wanted: readonly string[]): ReturnType<TokenIssuer['review']> {
    const found = await this.own.review(token, wanted);
    const audiences = wanted.length > 0 ? this.audiences.filter((name) => wanted.includes(name)) : this.audiences;
    if (found || audiences.length === 0) return found;
    const user = await this.others.verify(token);
    return user && { user, audiences };
  }
}
