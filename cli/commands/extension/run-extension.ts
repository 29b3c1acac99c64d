/** `troupe extension run`: runs an extension in this process, for development. */
import type { AddressInfo } from 'node:net';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { Admission } from '../../../sdk/definitions/admission.js';
import { Deployment } from '../../../sdk/definitions/built-in-kinds.js';
import { definitionManifests } from '../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE, ScoringPolicy } from '../../../sdk/manifests/names.js';
import { webhookManifests } from '../../../sdk/manifests/webhook-manifests.js';
import { lineLogger } from '../../../sdk/process/line-logger.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { startInProcess } from '../../../sdk/process/start-in-process.js';
import { serveWebhook } from '../../../sdk/process/webhook-server.js';
import type { RunningExtension } from '../../../sdk/runner/start-extension.js';
import { commandLine } from '../../../server/process/command-line.js';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { checkKinds } from './check-kinds.js';
import { ExtensionCluster, waitUntil } from './extension-cluster.js';
import { issueWebhookCertificate } from './webhook-certificate.js';

const LOOPBACK = '127.0.0.1';
const KEEP_ALIVE_MS = 3_600_000;

async function serveLocally(rule: Admission, running: RunningExtension) {
  const tls = issueWebhookCertificate({ addresses: [LOOPBACK] });
  const server = await serveWebhook(
    running,
    { cert: atob(tls['tls.crt']), key: atob(tls['tls.key']) },
    { host: LOOPBACK, port: 0 },
  );
  const { port } = server.address() as AddressInfo;
  return webhookManifests(rule, { url: `https://${LOOPBACK}:${port}`, caBundle: tls['ca.crt'] });
}

/** Resolves with the exit code, once a signal or a crash asks the process to stop. */
function untilStopped(): Promise<number> {
  setInterval(() => {}, KEEP_ALIVE_MS); // The clock's timers do not keep a process alive.
  return new Promise((resolve) => {
    onStopSignal(async () => resolve(0));
    process.on('SIGHUP', () => resolve(0));
    process.on('uncaughtException', (error) => {
      lineLogger.error({ error }, 'the extension crashed');
      resolve(1);
    });
  });
}

export async function runExtension(file: string, options: ConnectOptions): Promise<void> {
  const { extension } = await loadExtension(file);
  const [{ name }, cluster] = [extension, await ExtensionCluster.open(options)];
  const remove = commandLine('extension remove', [name]);
  if (await cluster.objects.get(Deployment, keyOf(EXTENSION_NAMESPACE, name)))
    throw new Error(`${name} is deployed in this cluster: use another cluster, or first run \`${remove}\``);
  const { url } = await cluster.endpoint();
  if (extension.type === 'admission' && !/^(127\.|localhost$|\[::1\]$)/.test(new URL(url).hostname))
    throw new Error(
      `the API server at ${url} cannot call a webhook on this machine's loopback address: deploy it instead`,
    );
  await checkKinds(cluster, extension);
  const definitions = definitionManifests(extension);
  await cluster.check(name, definitions);
  await cluster.apply(definitions);
  const [running, stopped] = [startInProcess(extension, cluster.endpoint), untilStopped()];
  const webhooks = extension.type === 'admission' ? await serveLocally(extension, running) : [];
  try {
    await cluster.check(name, webhooks);
    await waitUntil(`${name} to be ready`, 60_000, async () => running.isReady);
    await cluster.apply(webhooks);
    lineLogger.info({}, `running ${name}; press Ctrl-C to stop`);
    process.exitCode = await stopped;
  } finally {
    const temporary = [...webhooks, ...definitions.filter(({ kind }) => kind === ScoringPolicy.kind)];
    await cluster
      .delete(temporary)
      .catch((error: Error) => lineLogger.error({ error }, `failed to clean up: run \`${remove}\``));
    await running.stop();
  }
}
