/** Builds the authorizer chain from `--authorization-config`. */
import { AllowAuthenticated, type Authorizer } from '../../gateway/access/authorizer.js';
import { AuthorizerChain } from '../../gateway/access/authorizer-chain.js';
import { WebhookAuthorizer } from '../../gateway/access/webhook-authorizer.js';
import type { AuthorizerRules } from '../../schemas/access/authorizer-rules.js';
import { parseAuthorizationConfiguration } from '../../schemas/access/read-authorization.js';
import { readSettings } from '../../schemas/encoding/yaml/read-settings.js';
import type { Life } from '../process/process-ports.js';
import { followFile } from '../process/followed-file.js';
import { reviewsBy } from '../webhooks/posted-reviews.js';

/** Has no opinion on any request. A request that no authorizer allows is denied. */
const SILENT: Authorizer = {
  authorize: () => ({ allowed: false, reason: '' }),
  rulesFor: () => ({ resourceRules: [], nonResourceRules: [], incomplete: false }),
};

/** The authorizers that every API server has. */
interface Own {
  readonly roles: Authorizer;
  readonly nodes: Authorizer;
}

function authorizerOf(rules: AuthorizerRules, own: Own, { clock, logger }: Pick<Life, 'clock' | 'logger'>) {
  if (rules.type === 'RBAC') return own.roles;
  if (rules.type === 'Node') return own.nodes;
  if (rules.type === 'AlwaysAllow') return new AllowAuthenticated();
  if (rules.type !== 'Webhook') return SILENT;
  return new WebhookAuthorizer(rules, reviewsBy(rules.kubeconfig), clock, logger);
}

/**
 * Returns a function that builds the chain from the RBAC and Node authorizers. The chain follows changes to the file.
 * Throws an Error that names the file, with one line per problem.
 */
export async function authorizersOf(
  file: string,
  life: Pick<Life, 'clock' | 'logger' | 'ends'>,
): Promise<(roles: Authorizer, nodes: Authorizer) => Authorizer> {
  /** Replaced each time the file is loaded. */
  let make = (_own: Own): Authorizer => SILENT;
  let version = 0;
  let kept: readonly string[] = [];
  try {
    await followFile(file, life, (bytes, isFirst) => {
      const rules = parseAuthorizationConfiguration(readSettings(bytes));
      const types = rules.flatMap(({ type }) => (type === 'Webhook' ? [] : type));
      const missing = kept.filter((type) => !types.some((one) => one === type));
      if (missing.length > 0) throw new Error(`missing required types: [${missing.join(' ')}]`);
      if (isFirst) kept = types.toSorted(); // Reloads must keep these, so that a typo locks nobody out.
      const links = (own: Own) => rules.map((one) => authorizerOf(one, own, life));
      links({ roles: SILENT, nodes: SILENT }); // A trial build reports invalid entries now.
      make = (own) => new AuthorizerChain(links(own));
      version++;
    });
  } catch (error) {
    throw new Error(`--authorization-config ${file}: ${(error as Error).message}`);
  }
  return (roles, nodes) => {
    const own = { roles, nodes };
    let made = { version, authorizer: make(own) };
    const current = () => {
      if (made.version !== version) made = { version, authorizer: make(own) };
      return made.authorizer;
    };
    return {
      authorize: (attributes) => current().authorize(attributes),
      rulesFor: (user, namespace) => current().rulesFor(user, namespace),
    };
  };
}
