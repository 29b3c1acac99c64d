/**
 * cert-manager requests a site itself until it answers, and only then asks the CA. If cluster DNS resolved a name that has
 * no public record yet, that check would pass too early. The CA would refuse, and the next attempt be an hour away. Pure.
 */
import type { ObjectMeta } from '../../schemas/meta/object.js';

/** No public CA issues certificates for these, and a private one in the cluster uses cluster DNS too. */
const PRIVATE_SUFFIXES = ['.localhost', '.test', '.internal', '.local', '.lan', '.home.arpa'];

/** Whether the client must get the answer that a CA would get. */
export function isSelfCheck(name: string, client: Pick<ObjectMeta, 'labels'> | undefined): boolean {
  const isCertManager = client?.labels?.['app.kubernetes.io/name'] === 'cert-manager';
  return isCertManager && !PRIVATE_SUFFIXES.some((suffix) => name.endsWith(suffix));
}
