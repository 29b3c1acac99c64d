/**
 * Parses image references by Docker's rules: the default host is docker.io, the default namespace there is `library/`,
 * and the default tag is `latest`. Pure.
 */
export interface ImageReference {
  /** `docker.io`, `registry.example:5000`. */
  readonly domain: string;
  /** `library/busybox`. */
  readonly path: string;
  readonly tag?: string;
  /** `sha256:…`. */
  readonly digest?: string;
}

const PATH = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*(?:\/[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*)*$/;
const DOMAIN = /^[a-zA-Z0-9.-]+(?::\d+)?$|^\[[a-fA-F0-9:]+\](?::\d+)?$/;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}$/;
const HEX_ID = /^[a-f0-9]{64}$/;

function splitDomain(name: string): { domain: string; path: string } {
  const slash = name.indexOf('/');
  const first = slash < 0 ? '' : name.slice(0, slash);
  if (!/[.:]/.test(first) && first !== 'localhost') {
    return { domain: 'docker.io', path: slash < 0 ? `library/${name}` : name };
  }
  const domain = first === 'index.docker.io' ? 'docker.io' : first;
  const rest = name.slice(slash + 1);
  return { domain, path: domain === 'docker.io' && !rest.includes('/') ? `library/${rest}` : rest };
}

/** Returns undefined for an invalid reference, which the agent reports as InvalidImageName. */
export function parseImageReference(text: string): ImageReference | undefined {
  if (HEX_ID.test(text)) return undefined;
  const at = text.indexOf('@');
  const digest = at < 0 ? undefined : text.slice(at + 1);
  const named = at < 0 ? text : text.slice(0, at);
  const colon = named.lastIndexOf(':');
  const tagged = colon > named.lastIndexOf('/');
  const tag = tagged ? named.slice(colon + 1) : digest ? undefined : 'latest';
  const { domain, path } = splitDomain(tagged ? named.slice(0, colon) : named);
  if (!DOMAIN.test(domain) || !PATH.test(path) || path.length > 255) return undefined;
  if ((tag !== undefined && !TAG.test(tag)) || (digest !== undefined && !DIGEST.test(digest))) return undefined;
  return { domain, path, ...(tag ? { tag } : {}), ...(digest ? { digest } : {}) };
}

/** Returns Docker's error message for an invalid reference, or undefined for a valid one. */
export function validateImageReference(text: string): string | undefined {
  if (parseImageReference(text)) return undefined;
  const lower = parseImageReference(text.toLowerCase());
  if (!lower) return 'invalid reference format';
  const path = splitDomain(text.replace(/@.*|:[^:/]*$/g, '')).path;
  return `invalid reference format: repository name (${path}) must be lowercase`;
}

/** The full name: `docker.io/library/busybox:latest`. */
export function formatImageReference({ domain, path, tag, digest }: ImageReference): string {
  return `${domain}/${path}${tag ? `:${tag}` : ''}${digest ? `@${digest}` : ''}`;
}
