/** Builds the external token authenticators: a static token file, OIDC issuers and a TokenReview webhook. */
import { readFileSync } from 'node:fs';
import type { TokenVerifier } from '../../gateway/access/authenticator.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import type { AnonymousRules } from '../../schemas/access/read-authentication.js';
import type { Life } from '../process/process-ports.js';
import type { AccessFlags } from './access-options.js';

export interface TokenSources {
  /** Undefined if no external authenticator is configured. */
  readonly issued?: TokenVerifier | undefined;
  readonly anonymous?: AnonymousRules | undefined;
}

const KEPT = '2m0s';

/** Throws an Error with one line per problem if a configuration file is invalid. */
export async function tokenSources(flags: AccessFlags, life: Life): Promise<TokenSources> {
  const { tokenAuthFile, authenticationConfig, authenticationTokenWebhookConfigFile } = flags;
  const listed = tokenAuthFile === undefined ? undefined : await listedIn(tokenAuthFile);
  const configured =
    authenticationConfig === undefined
      ? undefined
      : await (await import('./authentication-file.js')).authenticationOf(
          authenticationConfig,
          life,
          flags.serviceAccountIssuer,
        );
  const asked =
    authenticationTokenWebhookConfigFile === undefined
      ? undefined
      : await reviewedBy(authenticationTokenWebhookConfigFile, flags, life);
  const all = [listed, configured?.issued, asked].flatMap((one) => one ?? []);
  return { issued: all.length > 0 ? inTurn(all) : undefined, anonymous: configured?.anonymous };
}

const inTurn = (verifiers: readonly TokenVerifier[]): TokenVerifier => ({
  async verify(token) {
    for (const verifier of verifiers) {
      const user = await verifier.verify(token);
      if (user) return user;
    }
    return undefined;
  },
});

async function listedIn(file: string): Promise<TokenVerifier> {
  const { ListedTokens } = await import('../../gateway/access/listed-tokens.js');
  try {
    return new ListedTokens(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new Error(`--token-auth-file ${file}: ${(error as Error).message}`);
  }
}

async function reviewedBy(file: string, flags: AccessFlags, { clock, logger }: Life): Promise<TokenVerifier> {
  const { authenticationTokenWebhookVersion: version = 'v1beta1' } = flags;
  const { authenticationTokenWebhookCacheTtl: kept = KEPT } = flags;
  const duration = parseDuration(kept);
  if (!duration)
    throw new Error(`--authentication-token-webhook-cache-ttl ${kept}: must be a duration, such as 30s or 2m`);
  const { WebhookTokens } = await import('../../gateway/access/webhook-tokens.js');
  const { reviewsBy } = await import('../webhooks/posted-reviews.js');
  try {
    const rules = { version, keptMs: Number(duration.nanos / 1_000_000n) };
    return new WebhookTokens(rules, reviewsBy(file), clock, logger);
  } catch (error) {
    throw new Error(`--authentication-token-webhook-config-file ${file}: ${(error as Error).message}`);
  }
}
