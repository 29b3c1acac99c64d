/** The ClusterIssuer that `troupe addon enable cert-manager --acme-email` creates. */
import { type ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { Pending, type Wait, waitFor } from '../../../client/wait-for.js';
import { conditionIn, DEFAULT_ISSUER } from '../../../schemas/domains/issuance.js';
import { parseDurationMs } from '../../../schemas/go/duration.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { Progress } from '../../../server/process/progress.js';
import { ADDON_LABEL, isAddon } from './addon-chart.js';

export const CERT_MANAGER = 'cert-manager';
const ISSUER_PATH = `/apis/cert-manager.io/v1/clusterissuers/${DEFAULT_ISSUER}`;
const LETS_ENCRYPT = 'https://acme-v02.api.letsencrypt.org/directory';
const POLL_MS = 500;
/** The webhook gets its CA a few seconds after its pod is ready, and a registration takes about as long. */
const WAIT_MS_MAX = 120_000;

export interface AcmeSettings {
  readonly email?: string | undefined;
  readonly server?: string | undefined;
  /** PEM in base64. */
  readonly caBundle?: string | undefined;
  /** A duration that replaces cert-manager's self-check, or `off`. */
  readonly wait?: string | undefined;
}

export const readIssuer = (client: ClusterClient): Promise<KubeObject | undefined> =>
  client.find<KubeObject>(ISSUER_PATH);

/** What `given` omits stays, except for the CA of another server. Throws one line. Pure. */
export function acmeIssuer(live: KubeObject | undefined, given: AcmeSettings): object {
  if (live && !isAddon(live))
    throw new Error(`the ClusterIssuer ${DEFAULT_ISSUER} exists, but was not created by the add-on: edit or delete it`);
  const before: AcmeSettings & { readonly solvers?: readonly object[] } = live?.['spec'].acme ?? {};
  const { email = before.email ?? '', server = before.server ?? LETS_ENCRYPT } = given;
  const { caBundle = server === before.server ? before.caBundle : undefined } = given;
  if (!/^[^\s@]+@[^\s@]+$/.test(email)) throw new Error('--acme-email must be an email address');
  if (!/^https:\/\/\S+$/.test(server)) throw new Error("--acme-server must be the https URL of the CA's directory");
  if (caBundle !== undefined && !Buffer.from(caBundle, 'base64').includes('-----BEGIN CERTIFICATE-----'))
    throw new Error('--acme-ca must be a file with PEM certificates');
  // With the default NodePort Service, each challenge would open a port on every node.
  const { solvers: earlier = [{ http01: { ingress: { serviceType: 'ClusterIP' } } }] } = before;
  const solvers = given.wait === undefined ? earlier : withWait(earlier, given.wait);
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'ClusterIssuer',
    metadata: { name: DEFAULT_ISSUER, labels: { [ADDON_LABEL]: CERT_MANAGER } },
    spec: { acme: { email, server, caBundle, privateKeySecretRef: { name: 'acme-account' }, solvers } },
  };
}

function withWait(solvers: readonly object[], wait: string): readonly object[] {
  if (wait !== 'off' && (parseDurationMs(wait) ?? -1) < 0)
    throw new Error('--acme-wait must be a duration such as 1m, or off');
  const waitInsteadOfSelfCheck = wait === 'off' ? undefined : wait;
  return solvers.map((solver) => ('http01' in solver ? { ...solver, waitInsteadOfSelfCheck } : solver));
}

/** Resolves with the CA's URL once the account is registered. Idempotent. Throws one line. */
export async function applyIssuer(client: ClusterClient, body: object, timeoutMs: number): Promise<string> {
  const query = { fieldManager: 'troupe-addon', force: 'true', fieldValidation: 'Strict' };
  const call = { query, body, contentType: 'application/apply-patch+yaml' };
  const progress = new Progress();
  const wait: Wait = {
    deadlineMs: Math.min(timeoutMs, WAIT_MS_MAX),
    intervalMs: POLL_MS,
    tolerates: (error) => error instanceof ServerError && (error.status.code ?? 0) >= 500,
    onProgress: (reason) => progress.print(`Waiting for the ClusterIssuer ${DEFAULT_ISSUER}: ${reason}`),
    timeoutMessage: (reason) =>
      `timed out waiting for the ClusterIssuer ${DEFAULT_ISSUER}: ${reason}. Run the command again`,
  };
  return waitFor<string>(wait, async () => {
    const issuer = await client.json<KubeObject>('PATCH', ISSUER_PATH, call);
    const ready = conditionIn(issuer, 'Ready');
    const status = ready?.observedGeneration === issuer.metadata.generation ? ready?.status : undefined;
    if (status === 'True') return issuer['spec'].acme.server;
    if (status === 'False') throw new Error(`the ClusterIssuer ${DEFAULT_ISSUER} is not ready: ${ready?.message}`);
    return new Pending('cert-manager has not registered the account');
  });
}
