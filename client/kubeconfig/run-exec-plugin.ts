/** Runs a credential plugin by the protocol `client.authentication.k8s.io`. */
import { isatty } from 'node:tty';
import { awaitProgram } from '../../runtime/programs/await-program.js';
import { startProgram } from '../../runtime/programs/start-program.js';
import { parseYaml } from '../../schemas/encoding/yaml/parse-yaml.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { Credentials } from './credential-source.js';
import type { KubeconfigEntry } from './kubeconfig-entry.js';
import type { Kubeconfig } from './load-kubeconfig.js';

/** Enough for a login in a browser. */
const RUN_MINUTES_MAX = 10;
/** Far more than a token or a chain of certificates. */
const OUTPUT_BYTES_MAX = 2 ** 20;
const GROUP = 'client.authentication.k8s.io';

/** Rejects with one line, which never contains the plugin's output. */
export async function runExecPlugin({ user, cluster }: Kubeconfig): Promise<Credentials> {
  const exec = user.child('exec', user.name);
  if (!exec.text('command')) throw user.invalid('exec needs a command');
  try {
    return parseCredentials(await run(exec, cluster));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const cause = code === 'ENOENT' ? `it is not installed. ${exec.text('installHint')}`.trim() : message;
    throw new Error(`the credential plugin ${exec.text('command')} failed: ${cause}`);
  }
}

async function run(exec: KubeconfigEntry, cluster: KubeconfigEntry): Promise<Buffer> {
  const mode = exec.text('interactiveMode');
  const interactive = mode !== 'Never' && isatty(0);
  const spec = { ...(exec.fields['provideClusterInfo'] === true && { cluster: clusterInfo(cluster) }), interactive };
  const info = { kind: 'ExecCredential', apiVersion: exec.text('apiVersion') || `${GROUP}/v1beta1`, spec };
  const variables = exec.entries('env').map((entry) => [entry.text('name'), entry.text('value')]);
  const command = exec.text('command');
  const program = command.includes('/') ? exec.path('command') : command;
  return runCredentialProgram(program, exec.list('args').map(String), {
    env: { ...process.env, ...Object.fromEntries(variables), KUBERNETES_EXEC_INFO: JSON.stringify(info) },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'inherit'],
  });
}

/** Returns the program's output. Rejects with one line. */
export async function runCredentialProgram(...start: Parameters<typeof startProgram>): Promise<Buffer> {
  const child = startProgram(...start);
  const limits = {
    deadlineMs: RUN_MINUTES_MAX * 60_000,
    outputBytesMax: OUTPUT_BYTES_MAX,
    killSignal: 'SIGKILL',
  } as const;
  const { code, signal, stdout, exceeded, error } = await awaitProgram(child, limits);
  if (error) throw error;
  if (exceeded === 'deadline') throw new Error(`it did not finish within ${RUN_MINUTES_MAX} minutes`);
  if (exceeded === 'output') throw new Error('its output exceeds 1 MiB');
  if (code !== 0) throw new Error(signal ?? `exit code ${code}`);
  return stdout;
}

function clusterInfo(cluster: KubeconfigEntry): object {
  const copied = ['server', 'tls-server-name', 'insecure-skip-tls-verify', 'proxy-url', 'disable-compression'];
  const ca = cluster.content('certificate-authority');
  const extension = cluster.entries('extensions').find((entry) => entry.text('name') === `${GROUP}/exec`);
  return {
    ...Object.fromEntries(copied.map((field) => [field, cluster.fields[field] || undefined])),
    'certificate-authority-data': ca && Buffer.from(ca).toString('base64'),
    config: extension?.fields['extension'] ?? null,
  };
}

function parseCredentials(output: Buffer): Credentials {
  const { value } = parseYaml(output);
  const status = isJsonObject(value) && isJsonObject(value['status']) ? value['status'] : {};
  const text = (field: string): string | undefined => (typeof status[field] === 'string' && status[field]) || undefined;
  const [token, cert, key, expiry] = ['token', 'clientCertificateData', 'clientKeyData', 'expirationTimestamp'].map(
    text,
  );
  if (!token && !(cert && key))
    throw new Error('it printed no ExecCredential with a token, or a certificate and a key');
  // Without a valid time, they are used until the server rejects them.
  return { authorization: token && `Bearer ${token}`, cert, key, expiresAtMs: Date.parse(expiry ?? '') || Infinity };
}
