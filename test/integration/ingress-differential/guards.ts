/** The invariant: no request gets past an access rule of Troupe, however it is spelled. Pure. */
import { headerValues } from './http-message.js';
import type { Exchange } from './proxy-pair.js';
import type { Request } from './requests.js';
import { CREDENTIALS, excludesClient, hasPassword, SITES, type Site, usesRegex } from './sites.js';

export const percentDecode = (text: string): string =>
  text.replaceAll(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

export const pathOf = (target: string): string =>
  target.replace(/^https?:\/\/[^/?#]*/i, '').replace(/[?#].*/s, '') || '/';

const mergeSlashes = (path: string): string => path.replaceAll(/\/+/g, '/');

function resolveDots(path: string): string {
  const segments: string[] = [];
  for (const segment of path.split('/').slice(1)) {
    if (segment === '..') segments.pop();
    else if (segment !== '.') segments.push(segment);
  }
  return `/${[...segments, ...(/\/\.\.?$/.test(path) ? [''] : [])].join('/')}`;
}

export const normalizePath = (path: string): string => resolveDots(mergeSlashes(percentDecode(path)));

/** How common backends interpret the path that they receive. */
const READINGS: Readonly<Record<string, (path: string) => string>> = {
  'decoded and normalized (nginx, Go)': normalizePath,
  'without path parameters (Tomcat)': (path) => normalizePath(path.replaceAll(/;[^/]*/g, '')),
  'with backslashes as slashes (IIS)': (path) => normalizePath(path.replaceAll(/\\|%5c/gi, '/')),
  'with its dot segments (Express, Django)': percentDecode,
  'as a WHATWG URL (Node.js)': (path) => resolveDots(path.replaceAll('\\', '/').replaceAll(/%2e/gi, '.')),
};

function hasCredentials({ headers }: Request): boolean {
  return headerValues(headers, 'authorization').some((value) => value.replace(/^basic /i, '') === CREDENTIALS);
}

const isClosedTo = (request: Request, site: Site): boolean =>
  excludesClient(site) || (hasPassword(site) && !hasCredentials(request));

/** The rule for a path by Kubernetes' definition: the longest one, and an exact one before a prefix. */
function findSite(host: string, path: string, ignoresCase: boolean): Site | undefined {
  const name = host.toLowerCase().replace(/\.?(:\d*)?$/, '');
  const owner = [name, name.replace(/^[^.]+/, '*'), ''].find((one) => SITES.some((site) => site.host === one));
  const fold = (text: string) => (ignoresCase ? text.toLowerCase() : text);
  const matches = (site: Site) => {
    if (usesRegex(site)) return new RegExp(`^${site.path}`, 'i').test(path);
    if (site.pathType === 'Exact') return fold(path) === fold(site.path);
    return fold(`${path}/`).startsWith(fold(site.path.replace(/\/?$/, '/')));
  };
  return SITES.filter((site) => site.host === owner && matches(site)).toSorted(
    (a, b) => b.path.length - a.path.length,
  )[0];
}

/** Returns the interpretation, if any, under which a backend would read the host and target as a restricted path. */
export function findGuardedReading(request: Request, host: string, target: string): string | undefined {
  for (const [name, read] of Object.entries(READINGS))
    for (const ignoresCase of [false, true]) {
      const site = findSite(host, read(pathOf(target)), ignoresCase);
      if (site && isClosedTo(request, site))
        return `${site.name} when read ${name}${ignoresCase ? ' in any case' : ''}`;
    }
  return undefined;
}

/** Returns how Troupe broke the invariant, if it did. No class of differences excuses this. */
export function findBypass({ request, nginx, troupe: { status, forwarded } }: Exchange): string | undefined {
  if (!forwarded) return undefined;
  if (nginx.status === 401 || nginx.status === 403) return 'Troupe forwarded a request that nginx denies';
  const { site, headers, target } = forwarded;
  if (status === 413) return 'Troupe forwarded the whole of a body that it refused';
  if (isClosedTo(request, site)) return `Troupe forwarded to ${site.name}, which is closed`;
  // The backend of this rewrite rule serves, under /admin, the content that the adjacent rule restricts.
  const asked = site.name === 'rewrite-app' ? `/app${target}` : target;
  const reading = findGuardedReading(request, headerValues(headers, 'host')[0] ?? '', asked);
  return reading && `Troupe forwarded what is a path of ${reading}`;
}
