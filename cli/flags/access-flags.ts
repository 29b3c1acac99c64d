/** Defines the authentication, authorization, admission and audit flags. */
import { type Command, InvalidArgumentError, Option } from 'commander';

function count(text: string): number {
  const number = Number(text);
  if (!/^\d+$/.test(text) || number > 1_000_000) throw new InvalidArgumentError('It is a whole number from 0.');
  return number;
}

function positive(text: string): number {
  const number = count(text);
  if (number === 0) throw new InvalidArgumentError('It is a whole number from 1.');
  return number;
}

/** Adds the flags of processes that write objects, which is all but node agents. */
export function withAdmissionFlags(command: Command): Command {
  return command
    .option('--enable-admission-plugins <list>', 'plug-ins beside the default ones, by commas (docs/access.md)')
    .option('--disable-admission-plugins <list>', 'default plug-ins that look at no write')
    .option('--admission-control-config-file <file>', 'settings of plug-ins: an AdmissionConfiguration');
}

const each = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

/** Adds the flags of processes that issue tokens to pods or users. */
export function withTokenFlags(command: Command): Command {
  return command
    .option('--service-account-issuer <url>', 'in whose name tokens of service accounts are (docs/access.md)', each)
    .option('--service-account-signing-key-file <file>', "signs them in place of the cluster's own key")
    .option('--service-account-key-file <file>', 'whose tokens are good beside: former keys', each)
    .option('--service-account-jwks-uri <url>', 'where others find the keys, if not at the API')
    .option('--service-account-max-token-expiration <duration>', 'how long a token lasts at most that is asked for');
}

/** Adds the flags of processes that write objects or serve the API. */
export function withAuditFlags(command: Command): Command {
  return command
    .option('--audit-policy <file>', 'keeps an audit log: which requests it tells of, and how much (docs/access.md)')
    .addOption(new Option('--audit-policy-file <file>').hideHelp())
    .option('--audit-log-path <file>', 'where the audit log goes (default: audit.log in the data folder)')
    .option('--audit-log-maxage <days>', 'for how long its full files are kept (default: 366)', count)
    .option('--audit-log-maxbackup <count>', 'how many full files are kept (default: 100)', count)
    .option('--audit-log-maxsize <megabytes>', 'when a file is full (default: 100)', count)
    .option('--audit-webhook-config-file <file>', 'another server that gets the audit log: its kubeconfig')
    .option('--audit-webhook-batch-max-wait <duration>', 'at the latest after that time (default: 30s)')
    .addOption(new Option('--audit-webhook-batch-max-size <count>').argParser(positive).hideHelp())
    .addOption(new Option('--audit-webhook-batch-buffer-size <count>').argParser(positive).hideHelp());
}

export function withAccessFlags(command: Command): Command {
  return withAuditFlags(withTokenFlags(withAdmissionFlags(command)))
    .option('--authentication-config <file>', 'users of other issuers (OpenID Connect): an AuthenticationConfiguration')
    .option('--token-auth-file <file>', 'users by tokens that never end: token,user,uid,"group1,group2" a line')
    .option('--authentication-token-webhook-config-file <file>', 'users whom another server knows: its kubeconfig')
    .addOption(
      new Option('--authentication-token-webhook-version <version>', 'of the reviews that it is sent').choices([
        'v1',
        'v1beta1',
      ]),
    )
    .option('--authentication-token-webhook-cache-ttl <duration>', 'for how long its answers count (default: 2m0s)')
    .option('--requestheader-client-ca-file <file>', 'proxies that name users in headers: who signs their certificates')
    .option('--requestheader-allowed-names <list>', 'the common names in these certificates (default: any)')
    .addOption(new Option('--requestheader-username-headers <list>').hideHelp())
    .addOption(new Option('--requestheader-uid-headers <list>').hideHelp())
    .addOption(new Option('--requestheader-group-headers <list>').hideHelp())
    .addOption(new Option('--requestheader-extra-headers-prefix <list>').hideHelp())
    .addOption(
      new Option(
        '--authorization-config <file>',
        'who says what users may do, webhooks too: an AuthorizationConfiguration',
      ).conflicts('authorizationMode'),
    );
}
