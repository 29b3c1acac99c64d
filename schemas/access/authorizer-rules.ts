/**
 * The entries of an AuthorizationConfiguration (apiserver.config.k8s.io): the authorizers, in the order in which they
 * are consulted.
 */
import type { AccessExpression } from './access-expression.js';

export const builtInAuthorizers = ['AlwaysAllow', 'AlwaysDeny', 'Node', 'RBAC'] as const;

export interface WebhookAuthorizerRules {
  readonly type: 'Webhook';
  readonly name: string;
  /** How long an "allowed" response is cached; 0 disables caching. */
  readonly allowedMs: number;
  readonly deniedMs: number;
  readonly timeoutMs: number;
  readonly reviewVersion: 'v1' | 'v1beta1';
  /** Whether a failed call denies the request. Otherwise the next authorizer is consulted. */
  readonly deniesOnError: boolean;
  /** Absolute path of the kubeconfig with the webhook's address and the credentials of both sides. */
  readonly kubeconfig: string;
  /** The webhook is called only if all conditions match. */
  readonly conditions: readonly AccessExpression[];
}

export type AuthorizerRules =
  WebhookAuthorizerRules | { readonly type: (typeof builtInAuthorizers)[number]; readonly name: string };
