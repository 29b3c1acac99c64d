/** The flags of the dashboard. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { addToList } from './list-flag.js';
import { parseHostAndPort } from './shared-flags.js';

export interface LocalDashboardFlags {
  /** False with `--no-dashboard`. */
  readonly dashboard?: boolean;
  readonly dashboardPort?: number;
}

export interface TeamDashboardFlags {
  readonly dashboardUrl?: string;
  readonly dashboardListen?: { readonly host: string; readonly port: number };
  readonly dashboardTlsCertFile?: string;
  readonly dashboardTlsKeyFile?: string;
  readonly dashboardOidcClientId?: string;
  readonly dashboardOidcClientSecretFile?: string;
  readonly dashboardOidcScopes?: string;
  readonly dashboardOidcAuthParams?: string;
}

function parseDashboardUrl(text: string): string {
  const url = URL.parse(text);
  if (url?.protocol !== 'https:')
    throw new InvalidArgumentError('Must be an https URL, because the dashboard carries credentials.');
  if (url.href !== `${url.origin}/`)
    throw new InvalidArgumentError('Must have only a host and a port: the dashboard needs an origin of its own.');
  return url.origin;
}

export function withTeamDashboardFlags(command: Command): Command {
  return command
    .option(
      '--dashboard-url <url>',
      'Serve the dashboard to a team at this https URL (see docs/security/access.md#serve-the-dashboard-to-a-team)',
      parseDashboardUrl,
    )
    .option(
      '--dashboard-listen <host:port>',
      "Listen address for --dashboard-url (default: the API's host and the URL's port)",
      parseHostAndPort,
    )
    .option('--dashboard-tls-cert-file <file>', 'Certificate chain for --dashboard-url; reloaded when it changes')
    .option('--dashboard-tls-key-file <file>', 'Private key of that certificate; must match on all gateways')
    .option(
      '--dashboard-oidc-client-id <id>',
      'Offer OIDC login, with the issuer in --authentication-config that has this audience',
    )
    .option('--dashboard-oidc-client-secret-file <file>', "File with that client's secret, if it has one")
    .option(
      '--dashboard-oidc-scopes <list>',
      'Scopes besides openid (default: those of email, profile, groups and offline_access that the issuer supports)',
      addToList,
    )
    .option(
      '--dashboard-oidc-auth-params <list>',
      'More parameters of the authorization request, such as prompt=consent,hd=example.com',
      addToList,
    );
}

/** Maps each flag's name to its value, which is undefined if the flag was not given. */
export const teamDashboardFlagValues = (flags: TeamDashboardFlags): Readonly<Record<string, string | undefined>> => ({
  '--dashboard-url': flags.dashboardUrl,
  '--dashboard-listen': flags.dashboardListen && `${flags.dashboardListen.host}:${flags.dashboardListen.port}`,
  '--dashboard-tls-cert-file': flags.dashboardTlsCertFile,
  '--dashboard-tls-key-file': flags.dashboardTlsKeyFile,
  '--dashboard-oidc-client-id': flags.dashboardOidcClientId,
  '--dashboard-oidc-client-secret-file': flags.dashboardOidcClientSecretFile,
  '--dashboard-oidc-scopes': flags.dashboardOidcScopes,
  '--dashboard-oidc-auth-params': flags.dashboardOidcAuthParams,
});

export function parsePort(text: string): number {
  if (!/^\d{1,5}$/.test(text) || Number(text) > 65_535) throw new InvalidArgumentError('Must be from 0 to 65535.');
  return Number(text);
}

export function withLocalDashboardFlags(command: Command): Command {
  return command
    .option(
      '--dashboard-port <port>',
      'Port of the dashboard on 127.0.0.1; 0 picks a free port (default: the last port used, else 6480 or the next free port)',
      parsePort,
    )
    .addOption(new Option('--no-dashboard', 'Do not serve the dashboard on 127.0.0.1').conflicts('dashboardPort'));
}
