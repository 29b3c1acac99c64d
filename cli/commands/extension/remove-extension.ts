/** `troupe extension remove`. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import { Deployment, Pod } from '../../../sdk/definitions/built-in-kinds.js';
import type { Kind } from '../../../sdk/definitions/kind.js';
import { EXTENSION_LABEL, EXTENSION_NAMESPACE, finalizerOf, KIND_ANNOTATION } from '../../../sdk/manifests/names.js';
import { validateName } from '../../../sdk/manifests/validate-extension.js';
import { hasCode } from '../../../sdk/runner/object-api.js';
import { Progress } from '../../../server/process/progress.js';
import { requireConfirmation } from './deploy-extension.js';
import { Crd, ExtensionCluster, waitUntil } from './extension-cluster.js';

interface RemoveOptions extends ConnectOptions {
  readonly purge?: boolean;
  readonly force?: boolean;
  readonly yes?: boolean;
  readonly timeout: number;
}

/** The objects that have the operator's finalizer. */
async function findHeld(cluster: ExtensionCluster, name: string, kind: Kind | undefined): Promise<KubeObject[]> {
  const objects = kind ? await cluster.list(kind) : [];
  return objects.filter(({ metadata }) => metadata.finalizers?.includes(finalizerOf(name)));
}

/** Returns true if none was left. */
async function releaseHeld(cluster: ExtensionCluster, name: string, kind: Kind | undefined): Promise<boolean> {
  const held = await findHeld(cluster, name, kind);
  for (const object of held) {
    const { finalizers = [], resourceVersion } = object.metadata;
    const metadata = { finalizers: finalizers.filter((one) => one !== finalizerOf(name)), resourceVersion };
    await cluster.objects.patch(kind!, keyOfObject(object), { metadata }).catch((error: unknown) => {
      if (!hasCode(error, 404, 409)) throw error;
    });
  }
  return held.length === 0;
}

export async function removeExtension(name: string, options: RemoveOptions): Promise<void> {
  validateName(name);
  const [cluster, progress, labels] = [
    await ExtensionCluster.open(options),
    new Progress(),
    `${EXTENSION_LABEL}=${name}`,
  ];
  const [parts, crds] = [await cluster.findParts(name), await cluster.list(Crd, { labels })];
  if (parts.length + crds.length === 0) throw new Error(`this cluster has no extension ${name}`);
  const wait = (what: string, isDone: () => Promise<boolean>) =>
    progress.step(`Waiting for ${what}`, () => waitUntil(what, options.timeout, isDone));
  const annotation = parts.map(({ metadata }) => metadata.annotations?.[KIND_ANNOTATION]).find(Boolean);
  const kind = annotation === undefined ? undefined : (JSON.parse(annotation) as Kind);
  const [isPurging, crdNames] = [
    options.purge && crds.length > 0,
    crds.map(({ metadata }) => metadata.name).join(', '),
  ];
  const held = await findHeld(cluster, name, kind);
  const isRunning = parts.some((part) => part.kind === Deployment.kind);
  if (held.length > 0 && !options.force && !(isPurging && isRunning))
    throw new Error(
      `${held.length} of the ${kind!.plural}, such as ${keyOfObject(held[0]!)}, could never be deleted without ${name}: delete them while it runs, or pass --force to skip their cleanup`,
    );
  if (isPurging) await requireConfirmation(`Delete all ${crdNames} and their children?`, options);
  if (options.force) {
    // A running operator would add its finalizer again.
    await cluster.delete(parts.filter((part) => part.kind === Deployment.kind));
    await wait(
      'its pods to stop',
      async () => (await cluster.list(Pod, { namespace: EXTENSION_NAMESPACE, labels })).length === 0,
    );
    await wait('its finalizers to be removed', () => releaseHeld(cluster, name, kind));
  }
  if (isPurging) {
    await cluster.delete(crds);
    await wait(`all ${crdNames} to be deleted`, async () => (await cluster.list(Crd, { labels })).length === 0);
  }
  await cluster.delete(parts);
  const kept = crds.length > 0 && !isPurging ? ` Kept ${crdNames} and its objects; --purge deletes them.` : '';
  process.stdout.write(`Removed ${name}.${kept}\n`);
}
