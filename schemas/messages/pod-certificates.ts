/** What an agent and its node link exchange for the `clusterTrustBundle` and `podCertificate` projections. */

/** One source of a projected volume. The node link reads its settings from the pod, so an agent cannot choose them. */
export interface ProjectionSource {
  readonly volume: string;
  /** The index in `projected.sources`. */
  readonly source: number;
}

export interface TrustAnchors {
  /** Distinct PEM certificates. Undefined if no ClusterTrustBundle matches. */
  readonly pem?: string | undefined;
  /** Identifies the matching bundles and their versions. */
  readonly version: string;
}

/** The state of the PodCertificateRequest for a key. `request` is its name. */
export type CertificateState = { readonly request: string } & (
  | { readonly state: 'Pending' }
  | { readonly state: 'Denied' | 'Failed'; readonly reason: string; readonly message: string }
  | { readonly state: 'Issued'; readonly chain: string; readonly refreshAtMs: number; readonly expiresAtMs: number }
);
