/** `troupe user add`: writes a kubeconfig with a new client certificate. */
import { existsSync, writeFileSync } from 'node:fs';
import { Pending, waitFor } from '../../../client/wait-for.js';
import { kubeconfig } from '../../../gateway/access/kubeconfig.js';
import { type RegisteredUser, registeredUserKey } from '../../../schemas/kinds/access/user-registry.js';
import { followUpLine, displayPath } from '../../../server/process/command-line.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { issueCertificate, type IssuedCertificate, type CertificateSpec } from './issue-certificate.js';
import { findIssuerId, readTrustedCas } from './trusted-cas.js';
import { readUsers, writeUser } from './user-records.js';
import { userCommand } from './user-command.js';
import { stdout } from '../../../server/process/terminal.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

export interface AddOptions extends ConnectOptions {
  readonly group?: readonly string[];
  readonly days: number;
  readonly out?: string;
  readonly server?: string;
  readonly renew?: boolean;
}

/** A certificate issued in the same second as the user's removal counts as revoked, so issuing is retried. */
const REISSUE = { deadlineMs: 4_000, intervalMs: 1_000 };

export async function addUser(name: string, options: AddOptions): Promise<void> {
  const file = options.out ?? `${name}.kubeconfig`;
  if (existsSync(file)) throw new Error(`${file} already exists: remove it, or choose another path with --out FILE`);
  const client = await ClusterClient.connect(options);
  try {
    const known = (await readUsers(client)).get(registeredUserKey(name));
    const groups = options.group ?? (options.renew ? known?.groups : undefined) ?? [];
    if (known?.until !== undefined && !options.renew) throw new Error(describeExistingUser(known, options));
    const wanted = { name, groups, days: options.days };
    const issued = await acceptedCertificate(client, wanted, known);
    const facts = { ...clusterOf(client, options.server), user: issued, userName: name };
    writeFileSync(file, kubeconfig(facts), { mode: 0o600, flag: 'wx' });
    const [since, until] = [issued.sinceMs, issued.untilMs].map((ms) => new Date(ms).toISOString());
    const issuer = findIssuerId(issued.certificatePem, await readTrustedCas(client));
    await writeUser(client, { ...known, name, groups, issuer, since: since!, until: until! }, issued.sinceMs);
    const mayAll = await hasFullAccess(client, wanted);
    for (const line of report(file, facts.server, wanted, until!, mayAll)) stdout.line(line);
  } finally {
    client.close();
  }
}

const describeExistingUser = ({ name, until = '' }: RegisteredUser, connection: ConnectOptions): string =>
  `user ${name} already exists, with a certificate that expires on ${until.slice(0, 10)}. To issue another certificate, run ${userCommand(['add', name, '--renew'], connection)}. To revoke the existing one, run ${userCommand(['remove', name], connection)}`;

async function acceptedCertificate(
  client: ClusterClient,
  wanted: CertificateSpec,
  known: RegisteredUser | undefined,
): Promise<IssuedCertificate> {
  const refusedBeforeMs = Date.parse(known?.refusedBefore ?? '') || 0;
  const timeoutMessage = (): string =>
    `failed to issue a certificate: ${wanted.name} was just removed and the cluster's clocks are out of sync; try again in a minute`;
  return waitFor({ ...REISSUE, timeoutMessage }, async () => {
    const issued = await issueCertificate(client, wanted);
    return issued.sinceMs >= refusedBeforeMs ? issued : new Pending();
  });
}

function clusterOf({ config, server }: ClusterClient, given: string | undefined) {
  const { name } = config.cluster;
  const caPem = config.cluster.content('certificate-authority');
  if (!caPem) throw new Error(`the kubeconfig has no certificate-authority for cluster ${name}`);
  return { name, server: given ?? server, caPem };
}

/** True if RBAC is not enforced, for example. */
async function hasFullAccess(client: ClusterClient, { name, groups }: CertificateSpec): Promise<boolean> {
  const resourceAttributes = { verb: '*', group: '*', resource: '*' };
  const spec = { user: name, groups: [...groups, 'system:authenticated'], resourceAttributes };
  const where = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
  const { status } = await client.json<{ status: { allowed: boolean } }>('POST', where, { body: { spec } });
  return status.allowed;
}

function report(
  file: string,
  server: string,
  { name, groups }: CertificateSpec,
  until: string,
  mayAll: boolean,
): string[] {
  const [group] = groups;
  const subject = group === undefined ? `--user=${shellWord(name)}` : `--group=${shellWord(group)}`;
  const binding = shellWord((group ?? name).toLowerCase().replaceAll(/[^a-z0-9.-]+/g, '-'));
  const isLoopback = /^https:\/\/(127\.|localhost|\[::1\])/.test(server);
  return [
    `Wrote ${displayPath(file)} for ${name}${groups.length > 0 ? ` (${groups.join(', ')})` : ''}, valid until ${until.slice(0, 10)}.`,
    'It contains the private key: treat it like a password.',
    ...(isLoopback
      ? [`It points to ${server}, which works only on this machine; use --server URL to set another address.`]
      : []),
    '',
    ...(mayAll
      ? [
          `${name} has full access, because this cluster does not enforce RBAC. To change that, run \`${followUpLine('access', ['enforce'])}\` or restart with --authorization-mode=RBAC.`,
        ]
      : [
          `Next, grant ${group === undefined ? name : `the group ${group}`} a role, for example in the default namespace:`,
          `  kubectl create rolebinding ${binding}-edit --clusterrole=edit ${subject} --namespace=default`,
        ]),
  ];
}
