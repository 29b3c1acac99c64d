/**
 * An external JWT issuer and how its tokens map to users: one entry of an AuthenticationConfiguration
 * (apiserver.config.k8s.io).
 */
import type { AccessExpression } from './access-expression.js';

/** Either a claim with a prefix, or an expression over all claims. */
export type ClaimMapping =
  { readonly claim: string; readonly prefix: string } | { readonly expression: AccessExpression };

/** A condition that must hold, and the error message if it doesn't. */
export interface TokenRule {
  readonly expression: AccessExpression;
  readonly message: string;
}

export interface TokenIssuerRules {
  /** The `iss` claim of the issuer's tokens. */
  readonly url: string;
  /** URL of the OIDC discovery document, which points to the signing keys. */
  readonly discoveryUrl: string;
  /** CA certificates in PEM; the system's root CAs if undefined. */
  readonly caPem: string | undefined;
  /** A token must be issued for at least one of these audiences. */
  readonly audiences: readonly string[];
  readonly username: ClaimMapping;
  readonly groups: ClaimMapping | undefined;
  readonly uid: ClaimMapping | undefined;
  readonly extra: readonly { readonly key: string; readonly value: AccessExpression }[];
  readonly requiredClaims: readonly { readonly claim: string; readonly value: string }[];
  readonly claimRules: readonly TokenRule[];
  readonly userRules: readonly TokenRule[];
}
