/** Builds the external token authenticators: a static token file, OIDC issuers and a TokenReview webhook. */
import { readFileSync } from 'node:fs';
import type { TokenVerifier } from '../../gateway/access/authenticator.js';
import { parseDuration } from '../../schemas/cel/values/time.js';
import type { AnonymousRules } from '../../schemas/access/read-authentication.js';
import type { ProcessContext } from '../process/process-ports.js';
import type { AccessFlags } from './access-options.js';

export interface TokenSources {
  /** Undefined if no external authenticator is configured. */
  readonly issued?: TokenVerifier | undefined;
  readonly anonymous?: AnonymousRules | undefined;
}

const DEFAULT_CACHE_TTL = '2m0s';

/** Throws an Error with one line per problem if a configuration file is invalid. */
export async function loadTokenSources(flags: AccessFlags, context: ProcessContext): Promise<TokenSources> {
  const { tokenAuthFile, authenticationConfig, authenticationTokenWebhookConfigFile } = flags;
  const listed = tokenAuthFile === undefined ? undefined : await loadTokenFile(tokenAuthFile);
  const configured =
    authenticationConfig === undefined
      ? undefined
      : await (await import('./authentication-file.js')).loadAuthenticationConfig(
          authenticationConfig,
          context,
          flags.serviceAccountIssuer,
        );
  const webhook =
    authenticationTokenWebhookConfigFile === undefined
      ? undefined
      : await createWebhookVerifier(authenticationTokenWebhookConfigFile, flags, context);
  const all = [listed, configured?.issued, webhook].flatMap((verifier) => verifier ?? []);
  return { issued: all.length > 0 ? chainVerifiers(all) : undefined, anonymous: configured?.anonymous };
}

const chainVerifiers = (verifiers: readonly TokenVerifier[]): TokenVerifier => ({
  async verify(token) {
    for (const verifier of verifiers) {
      const user = await verifier.verify(token);
      if (user) return user;
    }
    return undefined;
  },
});

async function loadTokenFile(file: string): Promise<TokenVerifier> {
  const { StaticTokens } = await import('../../gateway/access/static-tokens.js');
  try {
    return new StaticTokens(readFileSync(file, 'utf8'));
  } catch (error) {
    throw new Error(`--token-auth-file ${file}: ${(error as Error).message}`);
  }
}

async function createWebhookVerifier(
  file: string,
  flags: AccessFlags,
  { clock, logger }: ProcessContext,
): Promise<TokenVerifier> {
  const { authenticationTokenWebhookVersion: version = 'v1beta1' } = flags;
  const { authenticationTokenWebhookCacheTtl: cacheTtl = DEFAULT_CACHE_TTL } = flags;
  const duration = parseDuration(cacheTtl);
  if (!duration)
    throw new Error(`--authentication-token-webhook-cache-ttl ${cacheTtl}: must be a duration, such as 30s or 2m`);
  const { WebhookTokens } = await import('../../gateway/access/webhook-tokens.js');
  const { createReviewPoster } = await import('../webhooks/webhook-poster.js');
  try {
    const rules = { version, cacheTtlMs: Number(duration.nanos / 1_000_000n) };
    return new WebhookTokens(rules, createReviewPoster(file), clock, logger);
  } catch (error) {
    throw new Error(`--authentication-token-webhook-config-file ${file}: ${(error as Error).message}`);
  }
}
