/** `troupe extension deploy`. */
import { Console } from 'node:console';
import { hasWorkingPods } from '../../../health/assess.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { tlsSecretNameOf } from '../../../schemas/extension-names.js';
import { keyOf, type Node as NodeObject } from '../../../schemas/meta/object.js';
import { Deployment, Node, Secret } from '../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { accessManifests } from '../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE } from '../../../sdk/manifests/names.js';
import { webhookManifests } from '../../../sdk/manifests/webhook-manifests.js';
import { type PodSettings, type Workload, workloadManifests } from '../../../sdk/manifests/workload-manifests.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { awaitRollout } from './await-rollout.js';
import { checkKinds } from './check-kinds.js';
import { checkUpdate } from './check-update.js';
import { describeAccess } from './describe-access.js';
import { ExtensionCluster } from './extension-cluster.js';
import { chooseImage, PUBLIC_IMAGE } from './node-image.js';
import { collectPodFiles, type PodFiles } from './pod-files.js';
import { resolveSettings } from './pod-settings.js';
import { awaitReachable, registerWebhooks, trustCa } from './register-webhooks.js';
import { requireConfirmation } from './require-confirmation.js';
import { isReusable, issueWebhookCertificate, type TlsData } from '../../../features/extensions/webhook-certificate.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { stdout } from '../../../server/process/terminal.js';

/** Client-side apply copies an object into an annotation, and annotations are limited to this. */
const CLIENT_APPLY_BYTES_MAX = 256 * 1_024;

interface DeployOptions extends ConnectOptions, PodSettings {
  readonly yes?: boolean;
  readonly force?: boolean;
  readonly print?: boolean;
  readonly timeout: number;
}

const progress = new Progress();

function manifestsOf(extension: Extension, workload: Workload, existing?: Partial<TlsData>) {
  const access = accessManifests(extension);
  if (extension.type !== 'admission')
    return { first: [...access, ...workloadManifests(extension, workload)], webhooks: [] };
  const dnsNames = [`${extension.name}.${EXTENSION_NAMESPACE}.svc`];
  const tls = isReusable(existing, Date.now())
    ? existing
    : issueWebhookCertificate({ dnsNames }, { clock: new SystemClock(), random: new SystemRandom() });
  const webhooks = webhookManifests(extension, { caBundle: tls['ca.crt'] });
  return { first: [...access, ...workloadManifests(extension, { ...workload, tls })], webhooks, ca: tls['ca.crt'] };
}

async function install(extension: Extension, code: PodFiles, options: DeployOptions): Promise<void> {
  const [{ name }, cluster] = [extension, await ExtensionCluster.open(options)];
  const deployed = await cluster.objects.get(Deployment, keyOf(EXTENSION_NAMESPACE, name));
  const settings = resolveSettings(options, deployed);
  const { provide, ...image } = chooseImage((await cluster.list(Node)) as NodeObject[], settings.image, options);
  await checkKinds(cluster, extension);
  const secret = await cluster.objects.get(Secret, keyOf(EXTENSION_NAMESPACE, tlsSecretNameOf(name)));
  const { first, webhooks, ca } = manifestsOf(extension, { ...code, ...image, settings }, secret?.['data']);
  const existing = await cluster.claim(name, [...first, ...webhooks]);
  const harm = await checkUpdate(cluster, extension);
  if (harm && !options.force) throw new Error(`${harm}: change the schema or the objects, or pass --force`);
  if (harm) progress.print(`Warning: ${harm}.`);
  await cluster.dryRun([...first, ...webhooks]);
  await requireConfirmation(`Deploy it to ${(await cluster.endpoint()).url}?`, options);
  await provide?.(progress);
  if (ca) await trustCa(cluster, await cluster.findParts(name), ca);
  try {
    await cluster.apply(first);
    await progress.step(`Waiting for the pods of ${name}`, async () => {
      await awaitRollout(cluster, name, options.timeout, progress);
      if (webhooks.length > 0) await awaitReachable(cluster, name);
    });
  } catch (error) {
    if (hasWorkingPods(deployed))
      await progress
        .step('Restoring the previous version', () => cluster.restore(first, existing))
        .catch((failure: Error) => progress.print(`The previous version was not restored: ${failure.message}`));
    else progress.print(`Deploy it again once it is fixed, or run \`${followUpLine('extension remove', [name])}\`.`);
    throw error;
  }
  // Last, because a webhook without pods would reject the writes that it matches.
  await registerWebhooks(cluster, webhooks);
  await cluster.prune(name, [...first, ...webhooks]);
  const logs = followUpLine('k', ['logs', '-n', EXTENSION_NAMESPACE, `deployment/${name}`]);
  stdout.line(`Deployed ${name}. Its log: ${logs}`);
}

function print(extension: Extension, workload: Workload): void {
  const { first, webhooks } = manifestsOf(extension, workload);
  if (first.some((object) => Buffer.byteLength(JSON.stringify(object)) > CLIENT_APPLY_BYTES_MAX - 1_024))
    progress.print('These manifests are too large for client-side apply: use `kubectl apply --server-side`.');
  if (webhooks.length > 0) progress.print("These manifests contain the webhook's private key.");
  stdout.write([...first, ...webhooks].map((object) => `---\n${yamlText(object)}`).join(''));
}

export async function deployExtension(file: string, options: DeployOptions): Promise<void> {
  const settings = resolveSettings(options);
  // What the extension prints while it loads must not get into the manifests.
  globalThis.console = new Console(process.stderr);
  const loaded = await loadExtension(file);
  const code = await collectPodFiles(loaded);
  for (const line of describeAccess(loaded.extension)) progress.print(line);
  if (options.print) print(loaded.extension, { ...code, image: settings.image ?? PUBLIC_IMAGE, settings });
  else await install(loaded.extension, code, options);
}
