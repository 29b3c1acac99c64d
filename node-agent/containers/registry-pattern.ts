/**
 * Matches images against patterns such as `*.registry.example/team`, for registry credentials and credential providers.
 * Pure.
 */

/** Splits a reference into registry and path as Docker does. The default registry is `docker.io`. */
export function registryOf(image: string): { host: string; path: string } {
  const slash = image.indexOf('/');
  const first = slash < 0 ? '' : image.slice(0, slash);
  if (first !== 'localhost' && !/[.:]/.test(first)) return { host: 'docker.io', path: image };
  return { host: first === 'index.docker.io' ? 'docker.io' : first, path: image.slice(slash + 1) };
}

/** Returns the name under which Docker stores and sends the login for a registry. */
export const dockerServerOf = (host: string): string => (host === 'docker.io' ? 'https://index.docker.io/v1/' : host);

/** Returns the length of the pattern's path, which ranks matches, or undefined if the pattern does not match. */
export function matchRegistryPattern(pattern: string, image: string): number | undefined {
  const { host, path } = registryOf(image);
  const [patternHost = '', ...rest] = pattern
    .replace(/^https?:\/\//, '')
    .replace(/\/v[12]\/?$/, '')
    .split('/');
  if (!isSameHost(patternHost, host)) return undefined;
  const written = rest.filter(Boolean).join('/');
  const paths = host === 'docker.io' && !path.includes('/') ? [path, `library/${path}`] : [path];
  // The kubelet takes a leading `v2/` for the version of the registry's API.
  const prefixes = [written, written.replace(/^v[12]\//, '')];
  return prefixes.find((prefix) => paths.some((each) => each.startsWith(prefix)))?.length;
}

/** A `*` matches any text within one DNS label and never matches a port. */
function isSameHost(pattern: string, host: string): boolean {
  if (host === 'docker.io' && /^(index\.|registry-1\.)?docker\.io$/.test(pattern)) return true;
  const [wanted, labels] = [pattern.split(/([.:])/), host.split(/([.:])/)];
  const fits = (label: string, i: number) =>
    wanted[i - 1] === ':' ? label === labels[i] : matchesGlob(label, labels[i]!);
  return wanted.length === labels.length && wanted.every(fits);
}

/** Avoids regular expressions: any user may write a Secret, and many stars would cause catastrophic backtracking. */
function matchesGlob(pattern: string, text: string): boolean {
  const [first = '', ...rest] = pattern.split('*');
  const last = rest.pop();
  if (last === undefined) return text === first;
  let at = first.length;
  for (const piece of rest) {
    const found = text.indexOf(piece, at);
    if (found < 0) return false;
    at = found + piece.length;
  }
  return text.startsWith(first) && text.slice(at).endsWith(last);
}
