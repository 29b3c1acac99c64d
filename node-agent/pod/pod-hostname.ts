/** How a pod's machine is called from inside. Pure. */
import type { Pod } from '../../schemas/meta/object.js';

/** The kernel's field for it has no more room. */
const NODENAME_CHARACTERS_MAX = 64;

const HOSTNAME_CHARACTERS_MAX = 63;

/** Its first part doesn't end in a separator where it had to be cut. A name that is said in full is in no domain. */
export function nameAndDomainOf({ metadata, spec }: Pod, clusterDomain: string): { hostname: string; domain: string } {
  const name = spec.hostnameOverride || spec.hostname || metadata.name;
  const isLong = name.length > HOSTNAME_CHARACTERS_MAX;
  const hostname = isLong ? name.slice(0, HOSTNAME_CHARACTERS_MAX).replace(/[-.]+$/, '') : name;
  const hasDomain = spec.subdomain && !spec.hostnameOverride;
  return { hostname, domain: hasDomain ? `${spec.subdomain}.${metadata.namespace}.svc.${clusterDomain}` : '' };
}

/** What `hostname` answers: with the domain, where the pod wants that. Throws Error for what the kernel has no room for. */
export function kernelNameOf(pod: Pod, clusterDomain: string): string {
  const { hostname, domain } = nameAndDomainOf(pod, clusterDomain);
  if (!pod.spec.setHostnameAsFQDN || !domain) return hostname;
  const name = `${hostname}.${domain}`;
  if (name.length <= NODENAME_CHARACTERS_MAX) return name;
  throw new Error(
    `failed to construct FQDN from pod hostname and cluster domain, FQDN ${name} is too long (${NODENAME_CHARACTERS_MAX} characters is the max, ${name.length} characters requested)`,
  );
}
