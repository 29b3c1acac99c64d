/** Computes a pod's hostname and domain. Pure. */
import type { Pod } from '../../schemas/meta/object.js';

/** The size of the kernel's nodename field. */
const NODENAME_CHARACTERS_MAX = 64;

const HOSTNAME_CHARACTERS_MAX = 63;

/** A truncated hostname never ends in a separator. A pod with `hostnameOverride` has no domain. */
export function nameAndDomainOf({ metadata, spec }: Pod, clusterDomain: string): { hostname: string; domain: string } {
  const name = spec.hostnameOverride || spec.hostname || metadata.name;
  const isLong = name.length > HOSTNAME_CHARACTERS_MAX;
  const hostname = isLong ? name.slice(0, HOSTNAME_CHARACTERS_MAX).replace(/(?<![-.])[-.]+$/, '') : name;
  const hasDomain = spec.subdomain && !spec.hostnameOverride;
  return { hostname, domain: hasDomain ? `${spec.subdomain}.${metadata.namespace}.svc.${clusterDomain}` : '' };
}

/**
 * Returns what `hostname` prints: the FQDN if the pod sets `setHostnameAsFQDN`. Throws Error if it is too long for the
 * kernel.
 */
export function kernelNameOf(pod: Pod, clusterDomain: string): string {
  const { hostname, domain } = nameAndDomainOf(pod, clusterDomain);
  if (!pod.spec.setHostnameAsFQDN || !domain) return hostname;
  const name = `${hostname}.${domain}`;
  if (name.length <= NODENAME_CHARACTERS_MAX) return name;
  throw new Error(
    `failed to construct FQDN from pod hostname and cluster domain, FQDN ${name} is too long (${NODENAME_CHARACTERS_MAX} characters is the max, ${name.length} characters requested)`,
  );
}
