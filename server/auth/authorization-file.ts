/** Builds the authorizer chain from `--authorization-config`. */
import { AllowAuthenticated, type Authorizer } from '../../gateway/access/authorizer.js';
import { AuthorizerChain } from '../../gateway/access/authorizer-chain.js';
import { WebhookAuthorizer } from '../../gateway/access/webhook-authorizer.js';
import type { AuthorizerRules } from '../../schemas/access/authorizer-rules.js';
import { parseAuthorizationConfiguration } from '../../schemas/access/read-authorization.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { ProcessContext } from '../process/process-ports.js';
import { watchConfigFile } from '../process/watch-config-file.js';
import { createReviewPoster } from '../webhooks/webhook-poster.js';

/** Has no opinion on any request. A request that no authorizer allows is denied. */
const NO_OPINION: Authorizer = {
  authorize: () => ({ allowed: false, reason: '' }),
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};

/** The authorizers that every API server has. */
interface BuiltInAuthorizers {
  readonly roles: Authorizer;
  readonly nodes: Authorizer;
}

function authorizerOf(
  rules: AuthorizerRules,
  builtIn: BuiltInAuthorizers,
  { clock, logger }: Pick<ProcessContext, 'clock' | 'logger'>,
) {
  if (rules.type === 'RBAC') return builtIn.roles;
  if (rules.type === 'Node') return builtIn.nodes;
  if (rules.type === 'AlwaysAllow') return new AllowAuthenticated();
  if (rules.type !== 'Webhook') return NO_OPINION;
  return new WebhookAuthorizer(rules, createReviewPoster(rules.kubeconfig), clock, logger);
}

/**
 * Returns a function that builds the chain from the RBAC and Node authorizers. The chain follows changes to the file.
 * Throws an Error that names the file, with one line per problem.
 */
export async function loadAuthorizationConfig(
  file: string,
  context: Pick<ProcessContext, 'clock' | 'logger' | 'cleanups'>,
): Promise<(roles: Authorizer, nodes: Authorizer) => Authorizer> {
  /** Replaced each time the file is loaded. */
  let make = (_own: BuiltInAuthorizers): Authorizer => NO_OPINION;
  let version = 0;
  let requiredTypes: readonly string[] = [];
  try {
    await watchConfigFile(file, context, (bytes, isFirst) => {
      const rules = parseAuthorizationConfiguration(readSettings(bytes));
      const types = rules.flatMap(({ type }) => (type === 'Webhook' ? [] : type));
      const missing = requiredTypes.filter((type) => !types.some((candidate) => candidate === type));
      if (missing.length > 0) throw new Error(`missing required types: [${missing.join(' ')}]`);
      if (isFirst) requiredTypes = types.toSorted(); // Reloads must keep these, so that a typo locks nobody out.
      const links = (builtIn: BuiltInAuthorizers) => rules.map((rule) => authorizerOf(rule, builtIn, context));
      links({ roles: NO_OPINION, nodes: NO_OPINION }); // A trial build reports invalid entries now.
      make = (builtIn) => new AuthorizerChain(links(builtIn));
      version++;
    });
  } catch (error) {
    throw new Error(`--authorization-config ${file}: ${(error as Error).message}`);
  }
  return (roles, nodes) => {
    const builtIn = { roles, nodes };
    let made = { version, authorizer: make(builtIn) };
    const current = () => {
      if (made.version !== version) made = { version, authorizer: make(builtIn) };
      return made.authorizer;
    };
    return {
      authorize: (attributes) => current().authorize(attributes),
      rulesFor: (user, namespace) => current().rulesFor(user, namespace),
    };
  };
}
