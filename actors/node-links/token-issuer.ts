/** Signs service account tokens. A node-link requests them only for pods on its own node. */
export interface TokenIssuer {
  issue(request: {
    readonly namespace: string;
    readonly serviceAccount: string;
    readonly pod: { readonly name: string; readonly uid: string };
    /** The pod's node. */
    readonly nodeName: string;
    /** The node is in a site. */
    readonly isForSite?: boolean;
    readonly audiences: readonly string[];
    readonly expirationSeconds: number;
  }): Promise<{ token: string; expiresAtMs: number }>;
}
