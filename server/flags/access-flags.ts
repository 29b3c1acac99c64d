/** Defines the authentication, authorization, admission and audit flags. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { addToList } from './list-flag.js';
import { emitFlag } from './shared-flags.js';
import { withTeamDashboardFlags } from './dashboard-flags.js';
import { BUNDLE_NAMES, BUNDLES_FLAG, parseBundleNames } from '../../schemas/custom/crd-bundles.js';

function parseCount(text: string): number {
  const number = Number(text);
  if (!/^\d+$/.test(text) || number > 1_000_000)
    throw new InvalidArgumentError('Must be a non-negative integer, at most 1000000.');
  return number;
}

function parsePositiveCount(text: string): number {
  const number = parseCount(text);
  if (number === 0) throw new InvalidArgumentError('Must be a positive integer.');
  return number;
}

/** Adds the flags of processes that write objects, which is all but node agents. */
export function withAdmissionFlags(command: Command): Command {
  return command
    .option(
      '--enable-admission-plugins <list>',
      'Comma-separated admission plugins to enable in addition to the defaults (see docs/security/admission.md)',
      addToList,
    )
    .option('--disable-admission-plugins <list>', 'Comma-separated admission plugins to disable', addToList)
    .option(
      '--admission-control-config-file <file>',
      'AdmissionConfiguration file with settings for admission plugins',
    );
}

export function withBundlesFlag(command: Command): Command {
  const known: readonly string[] = BUNDLE_NAMES;
  const help = `Comma-separated bundles of CRDs not to install: ${known.join(', ')} (see docs/reference/clients.md#bundled-crds)`;
  return command.option(`${BUNDLES_FLAG} <list>`, help, (text: string, before: string | undefined) => {
    if (parseBundleNames(text).every((name) => known.includes(name))) return addToList(text, before);
    throw new InvalidArgumentError(`The bundles are ${known.join(', ')}.`);
  });
}

/** The parser of a repeatable flag. */
export const collectValues = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

/** Adds the flags of processes that issue tokens to pods or users. */
export function withTokenFlags(command: Command): Command {
  return command
    .option(
      '--service-account-issuer <url>',
      'Issuer of service account tokens; repeat to accept others too (see docs/security/access.md)',
      collectValues,
    )
    .option(
      '--service-account-signing-key-file <file>',
      "Private key for signing service account tokens (default: the cluster's own key)",
    )
    .option(
      '--service-account-key-file <file>',
      "Key that verifies service account tokens beside the signing key, in place of the cluster's own; repeatable",
      collectValues,
    )
    .option('--service-account-jwks-uri <url>', "Public URL of the token verification keys (default: the API server's)")
    .option(
      '--service-account-max-token-expiration <duration>',
      'Maximum lifetime of a requested service account token',
    );
}

/** Adds the flags of processes that write objects or serve the API. */
export function withAuditFlags(command: Command): Command {
  return command
    .option(
      '--audit-policy <file>',
      'Enable audit logging with this audit Policy file (see docs/security/admission.md#audit-logging)',
    )
    .addOption(new Option('--audit-policy-file <file>').hideHelp())
    .on('option:audit-policy-file', (file: string) => emitFlag(command, '--audit-policy', file))
    .option('--audit-log-path <file>', 'Path of the audit log (default: audit.log in the data directory)')
    .option('--audit-log-maxage <days>', 'Days to keep rotated audit logs (default: 366)', parseCount)
    .option('--audit-log-maxbackup <count>', 'Number of rotated audit logs to keep (default: 100)', parseCount)
    .option('--audit-log-maxsize <megabytes>', 'Size at which the audit log is rotated (default: 100)', parseCount)
    .option('--audit-webhook-config-file <file>', 'Kubeconfig of a webhook that receives audit events')
    .option(
      '--audit-webhook-batch-max-wait <duration>',
      'Maximum time before a batch of audit events is sent (default: 30s)',
    )
    .addOption(new Option('--audit-webhook-batch-max-size <count>').argParser(parsePositiveCount).hideHelp())
    .addOption(new Option('--audit-webhook-batch-buffer-size <count>').argParser(parsePositiveCount).hideHelp());
}

export function withAccessFlags(command: Command): Command {
  return withAuditFlags(withTokenFlags(withAdmissionFlags(withBundlesFlag(withTeamDashboardFlags(command)))))
    .option('--authentication-config <file>', 'AuthenticationConfiguration file, for OpenID Connect (OIDC) issuers')
    .option('--token-auth-file <file>', 'Static token file, with one token,user,uid,"group1,group2" per line')
    .option('--authentication-token-webhook-config-file <file>', 'Kubeconfig of a token authentication webhook')
    .addOption(
      new Option(
        '--authentication-token-webhook-version <version>',
        'TokenReview version that the webhook expects',
      ).choices(['v1', 'v1beta1']),
    )
    .option(
      '--authentication-token-webhook-cache-ttl <duration>',
      "How long to cache the token webhook's responses (default: 2m0s)",
    )
    .option(
      '--no-anonymous-auth',
      'Require credentials for the health and version endpoints too, unless --authentication-config has an anonymous section',
    )
    .option(
      '--requestheader-client-ca-file <file>',
      'CA of authenticating proxies, which identify users in request headers',
    )
    .option(
      '--requestheader-allowed-names <list>',
      "Common names allowed in these proxies' certificates (default: any)",
      addToList,
    )
    .addOption(new Option('--requestheader-username-headers <list>').argParser(addToList).hideHelp())
    .addOption(new Option('--requestheader-uid-headers <list>').argParser(addToList).hideHelp())
    .addOption(new Option('--requestheader-group-headers <list>').argParser(addToList).hideHelp())
    .addOption(new Option('--requestheader-extra-headers-prefix <list>').argParser(addToList).hideHelp())
    .addOption(
      new Option(
        '--authorization-config <file>',
        'AuthorizationConfiguration file, for a chain of authorizers including webhooks',
      ).conflicts('authorizationMode'),
    );
}
