/** `troupe extension run`: runs an extension in this process, for development. */
import type { AddressInfo } from 'node:net';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { Admission } from '../../../sdk/definitions/admission.js';
import { Deployment } from '../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { definitionManifests, type ExtensionObject } from '../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE, isSameKind, ScoringPolicy } from '../../../sdk/manifests/names.js';
import { webhookManifests } from '../../../sdk/manifests/webhook-manifests.js';
import { lineLogger } from '../../../sdk/process/line-logger.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { startInProcess } from '../../../sdk/process/start-in-process.js';
import { serveWebhook } from '../../../sdk/process/webhook-server.js';
import type { RunningExtension } from '../../../sdk/runner/start-extension.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { checkKinds } from './check-kinds.js';
import { checkUpdate } from './check-update.js';
import { ExtensionCluster, waitUntil, webhookKinds } from './extension-cluster.js';
import { issueWebhookCertificate } from '../../../features/extensions/webhook-certificate.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';

const LOOPBACK = '127.0.0.1';
const KEEP_ALIVE_MS = 3_600_000;

const isDeployed = async ({ objects }: ExtensionCluster, name: string) =>
  (await objects.get(Deployment, keyOf(EXTENSION_NAMESPACE, name))) !== undefined;

async function serveLocally(rule: Admission, running: RunningExtension) {
  const tls = issueWebhookCertificate(
    { addresses: [LOOPBACK] },
    { clock: new SystemClock(), random: new SystemRandom() },
  );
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

/** Deletes what only works while this process runs, unless the extension has been deployed meanwhile. */
async function cleanUp(cluster: ExtensionCluster, name: string, temporary: readonly ExtensionObject[]): Promise<void> {
  try {
    if (!(await isDeployed(cluster, name))) await cluster.delete(temporary);
  } catch (error) {
    lineLogger.error({ error }, `failed to clean up: run \`${followUpLine('extension remove', [name])}\``);
  }
}

async function checkCluster(cluster: ExtensionCluster, extension: Extension): Promise<void> {
  const [{ name }, { url }] = [extension, await cluster.endpoint()];
  if (await isDeployed(cluster, name))
    throw new Error(
      `${name} is deployed in this cluster: use another cluster, or first run \`${followUpLine('extension remove', [name])}\``,
    );
  if (extension.type === 'admission' && !/^(127\.|localhost$|\[::1\]$)/.test(new URL(url).hostname))
    throw new Error(
      `the API server at ${url} cannot call a webhook on this machine's loopback address: deploy it instead`,
    );
  await checkKinds(cluster, extension);
}

export async function runExtension(file: string, options: ConnectOptions): Promise<void> {
  const { extension } = await loadExtension(file);
  const [{ name }, cluster] = [extension, await ExtensionCluster.open(options)];
  await checkCluster(cluster, extension);
  const definitions = definitionManifests(extension);
  await cluster.claim(name, [
    ...definitions,
    ...(extension.type === 'admission' ? webhookManifests(extension, {}) : []),
  ]);
  const harm = await checkUpdate(cluster, extension);
  if (harm) lineLogger.warn({}, harm);
  await cluster.dryRun(definitions);
  // A run that was killed has left its webhooks, which nothing serves any more.
  await cluster.delete(
    (await cluster.findParts(name)).filter((part) => webhookKinds.some((one) => isSameKind(one, part))),
  );
  await cluster.apply(definitions);
  const [running, stopped] = [startInProcess(extension, cluster.endpoint), untilStopped()];
  const webhooks = extension.type === 'admission' ? await serveLocally(extension, running) : [];
  try {
    const isReady = waitUntil(`${name} to be ready`, 60_000, async () => running.isReady).then(() => true);
    if ((await Promise.race([isReady, stopped])) === true) {
      await cluster.apply(webhooks);
      lineLogger.info({}, `running ${name}; press Ctrl-C to stop`);
    }
    process.exitCode = await stopped;
  } finally {
    await cleanUp(cluster, name, [...webhooks, ...definitions.filter(({ kind }) => kind === ScoringPolicy.kind)]);
    await running.stop();
  }
}
