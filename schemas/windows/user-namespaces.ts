/** The protocol of `GET /troupe/v1/namespaces`. With `watch=true`, each change repeats the whole object on a line. */

export const USER_NAMESPACES_PATH = '/troupe/v1/namespaces';

export interface UserNamespaces {
  readonly kind: 'UserNamespaces';
  /** All namespaces if the user may list them, and otherwise those in which a RoleBinding grants the user anything. */
  readonly namespaces: readonly string[];
  /** Whether the user may list namespaces. If not, a webhook authorizer may allow some that are not listed here. */
  readonly isComplete: boolean;
  /** Whether `namespaces` include a federated one, or that of a hub's members. */
  readonly hasFederation?: true;
  /** Those of `namespaces` whose pods run in members, where no window finds them. Absent if there is none. */
  readonly federated?: readonly string[];
  /** Changes whenever the user's RBAC rules do. */
  readonly rulesDigest: string;
}
