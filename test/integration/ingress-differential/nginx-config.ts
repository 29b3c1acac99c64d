/**
 * An nginx configuration that behaves as ingress-nginx 1.15 does with its default settings. The few things that
 * ingress-nginx does in Lua (the redirect to HTTPS, the default backend) are expressed as plain directives. Pure.
 */
import { hasPassword, SITES, type Site, usesRegex } from './sites.js';

/** Paths are relative to nginx's prefix directory. */
export function nginxConfig(port: number, backendPorts: ReadonlyMap<string, number>): string {
  const servers = Array.from(
    Map.groupBy(SITES, ({ host }) => host),
    ([host, sites]) => [
      'server {',
      `listen 127.0.0.1:${port}${host ? '' : ' default_server'};`,
      `server_name ${serverName(host)};`,
      ...sites.flatMap(appRootLines),
      ...locationsOf(sites).flatMap(({ match, site }) => [
        `location ${match} {`,
        ...(site ? locationLines(site, backendPorts.get(site.name)!) : ['return 404;']),
        '}',
      ]),
      '}',
    ],
  );
  return [...MAIN_LINES, 'http {', ...HTTP_LINES, ...servers.flat(), '}', ''].join('\n');
}

const MAIN_LINES = ['daemon off;', 'master_process off;', 'pid nginx.pid;', 'error_log stderr emerg;', 'events {}'];

const PROXY_HEADERS = {
  Upgrade: '$http_upgrade',
  Connection: '$upgrade_or_close',
  'X-Request-ID': '$given_or_new_id',
  'X-Real-IP': '$remote_addr',
  'X-Forwarded-For': '$remote_addr',
  'X-Forwarded-Host': '$client_host',
  'X-Forwarded-Port': '$server_port',
  'X-Forwarded-Proto': '$scheme',
  'X-Forwarded-Scheme': '$scheme',
  'X-Scheme': '$scheme',
  'X-Original-Forwarded-For': '$http_x_forwarded_for',
  'X-Original-Forwarded-Host': '$http_x_forwarded_host',
  Proxy: '""',
};

const HTTP_LINES = [
  'access_log off;',
  ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`),
  'client_header_buffer_size 1k;',
  'large_client_header_buffers 4 8k;',
  'client_body_buffer_size 8k;',
  'underscores_in_headers off;',
  'ignore_invalid_headers on;',
  'port_in_redirect off;',
  'proxy_http_version 1.1;',
  'proxy_buffering off;',
  'proxy_redirect off;',
  'map $http_upgrade $upgrade_or_close { "" close; default upgrade; }',
  'map $http_x_request_id $given_or_new_id { "" $request_id; default $http_x_request_id; }',
  'map $http_host $client_host { "" $host; default $http_host; }',
  'map $client_host $client_hostname { ~^(?<name>[^:]*) $name; }',
  'map $request_uri $uri_without_slash { ~^(?<rest>.*)/$ $rest; default $request_uri; }',
];

function serverName(host: string): string {
  if (!host.startsWith('*.')) return host || '_';
  return `"~^[\\w-]+${host.slice(1).replaceAll('.', '\\.')}$"`;
}

const appRootLines = ({ annotations }: Site): string[] =>
  'app-root' in annotations ? [`if ($uri = /) { return 302 $scheme://$http_host${annotations['app-root']}; }`] : [];

interface Location {
  readonly path: string;
  readonly isExact: boolean;
  /** Absent for the default backend. */
  readonly site?: Site;
}

/** One regular expression turns all paths of its host into regular expressions, of which the longest is tried first. */
function locationsOf(sites: readonly Site[]): { readonly match: string; readonly site: Site | undefined }[] {
  const root: Location[] = sites.some(({ path }) => path === '/') ? [] : [{ path: '/', isExact: false }];
  const sorted = sites.toSorted((a, b) => b.path.length - a.path.length || (a.path < b.path ? 1 : -1));
  const hasRegex = sites.some(usesRegex);
  return [...sorted.flatMap((site) => expandPrefix(site, sites)), ...root].map(({ path, isExact, site }) => ({
    match: hasRegex ? `~* "^${path}"` : `${isExact ? '= ' : ''}"${path}"`,
    site,
  }));
}

/** nginx compares prefixes as strings, so a Prefix path becomes the path with a slash, and the exact path. */
function expandPrefix(site: Site, sites: readonly Site[]): Location[] {
  const { path, pathType } = site;
  if (pathType !== 'Prefix' || path === '/' || usesRegex(site)) return [{ path, isExact: pathType === 'Exact', site }];
  const hasExact = sites.some((one) => one.path === path && one.pathType === 'Exact');
  return [
    { path: path.replace(/\/?$/, '/'), isExact: false, site },
    ...(hasExact ? [] : [{ path, isExact: true, site }]),
  ];
}

function locationLines(site: Site, backendPort: number): string[] {
  const { annotations, path } = site;
  const given = (name: string, lines: (value: string) => string[]) =>
    name in annotations ? lines(annotations[name]!) : [];
  const ranges = (verb: string, list: string) => list.split(',').map((range) => `${verb} ${range.trim()};`);
  const headers = {
    Host: annotations['upstream-vhost'] ?? '$client_host',
    ...PROXY_HEADERS,
    ...(hasPassword(site) && { Authorization: '""' }),
  };
  return [
    ...given('denylist-source-range', (list) => ranges('deny', list)),
    ...given('allowlist-source-range', (list) => [...ranges('allow', list), 'deny all;']),
    ...given('auth-realm', (realm) => [`auth_basic "${realm}";`, 'auth_basic_user_file htpasswd;']),
    `client_max_body_size ${annotations['proxy-body-size'] ?? '1m'};`,
    ...Object.entries(headers).map(([name, value]) => `proxy_set_header ${name} ${value};`),
    ...given('permanent-redirect', (url) => [`return 301 ${url};`]),
    ...given('temporal-redirect', (url) => [`return 302 ${url};`]),
    ...given('force-ssl-redirect', () => ['return 308 https://$client_hostname$uri_without_slash;']),
    ...given('rewrite-target', (target) => [`rewrite "(?i)${path}" ${target} break;`]),
    `proxy_pass http://127.0.0.1:${backendPort};`,
  ];
}
