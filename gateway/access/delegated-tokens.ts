/** Verifies the tokens with which the Helm controller runs Helm as a service account or as a user. */
import type { Delegation } from './delegation.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import type { TokenVerifier } from './authenticator.js';
import type { User } from './user.js';

export class DelegatedTokens implements TokenVerifier {
  constructor(
    private readonly tokens: { readDelegation(token: string): Delegation | undefined },
    private readonly client: Pick<ResourceClient, 'read'>,
    private readonly others?: TokenVerifier,
  ) {}

  /** Reads past the caches, so that a token works as soon as its objects exist and no longer than they do. */
  async verify(token: string): Promise<User | undefined> {
    const delegation = this.tokens.readDelegation(token);
    if (!delegation) return this.others?.verify(token);
    for (const { type, key, uid } of delegation.boundTo)
      if ((await this.client.read(type, key))?.object.metadata.uid !== uid) return undefined;
    return delegation.user;
  }
}
