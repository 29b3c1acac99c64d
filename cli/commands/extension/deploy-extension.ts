/** `troupe extension deploy`. */
import { stringify } from 'yaml';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { keyOf, type Node as NodeObject } from '../../../schemas/meta/object.js';
import { isQuantity } from '../../../schemas/meta/quantity.js';
import { Node, Secret } from '../../../sdk/definitions/built-in-kinds.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { accessManifests } from '../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE } from '../../../sdk/manifests/names.js';
import { webhookManifests } from '../../../sdk/manifests/webhook-manifests.js';
import { tlsSecretNameOf, type Workload, workloadManifests } from '../../../sdk/manifests/workload-manifests.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { confirm, isInteractive } from '../../../server/process/prompt.js';
import { awaitRollout } from './await-rollout.js';
import { checkKinds } from './check-kinds.js';
import { describeAccess } from './describe-access.js';
import { ExtensionCluster } from './extension-cluster.js';
import { chooseImage, publicImage } from './node-image.js';
import { collectPodFiles } from './pod-files.js';
import { isReusable, issueWebhookCertificate, type TlsData } from './webhook-certificate.js';

interface DeployOptions extends ConnectOptions, Pick<Workload, 'replicas' | 'memory' | 'cpu'> {
  readonly yes?: boolean;
  readonly print?: boolean;
  readonly image?: string;
  readonly timeout: number;
}

function manifestsOf(extension: Extension, workload: Workload, existing?: Partial<TlsData>) {
  const access = accessManifests(extension);
  if (extension.type !== 'admission')
    return { first: [...access, ...workloadManifests(extension, workload)], webhooks: [] };
  const dnsNames = [`${extension.name}.${EXTENSION_NAMESPACE}.svc`];
  const tls = isReusable(existing) ? existing : issueWebhookCertificate({ dnsNames });
  const webhooks = webhookManifests(extension, { caBundle: tls['ca.crt'] });
  return { first: [...access, ...workloadManifests(extension, { ...workload, tls })], webhooks };
}

/** Fails closed: without a terminal, only --yes confirms. */
export async function requireConfirmation(question: string, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (yes) return;
  if (!isInteractive()) throw new Error('nothing was changed, because there is no terminal to confirm on: pass --yes');
  if (!(await confirm(question, false))) throw new Error('nothing was changed');
}

async function install(extension: Extension, workload: Workload, options: DeployOptions, progress: Progress) {
  const [{ name }, cluster] = [extension, await ExtensionCluster.open(options)];
  const { provide, ...image } = chooseImage((await cluster.list(Node)) as NodeObject[], options);
  await checkKinds(cluster, extension);
  const secret = await cluster.objects.get(Secret, keyOf(EXTENSION_NAMESPACE, tlsSecretNameOf(name)));
  const { first, webhooks } = manifestsOf(extension, { ...workload, ...image }, secret?.['data']);
  await cluster.check(name, [...first, ...webhooks]);
  await requireConfirmation(`Deploy it to ${(await cluster.endpoint()).url}?`, options);
  await provide?.(progress);
  await cluster.apply(first);
  await progress.step(`Waiting for the pods of ${name}`, () => awaitRollout(cluster, name, options.timeout, progress));
  // Last, because a webhook without pods would reject the writes that it matches.
  await cluster.apply(webhooks);
  await cluster.prune(name, [...first, ...webhooks]);
  const logs = commandLine('k', ['logs', '-n', EXTENSION_NAMESPACE, `deployment/${name}`]);
  process.stdout.write(`Deployed ${name}. Its log: ${logs}\n`);
}

export async function deployExtension(file: string, options: DeployOptions): Promise<void> {
  const { memory, cpu, replicas, image = publicImage.image } = options;
  for (const [flag, text] of Object.entries({ memory, cpu }))
    if (!isQuantity(text)) throw new Error(`--${flag} must be a quantity such as 512Mi or 500m, not ${text}`);
  if (!/^\S+$/.test(image)) throw new Error('--image must name an image');
  console.log = console.info = console.error; // What the extension prints while it loads must not get into the manifests.
  const loaded = await loadExtension(file);
  const [{ extension }, progress] = [loaded, new Progress()];
  const workload = { ...(await collectPodFiles(loaded)), image, memory, cpu, replicas };
  for (const line of describeAccess(extension)) progress.print(line);
  if (!options.print) return install(extension, workload, options, progress);
  const { first, webhooks } = manifestsOf(extension, workload);
  const format = { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 } as const;
  process.stdout.write([...first, ...webhooks].map((object) => `---\n${stringify(object, format)}`).join(''));
}
