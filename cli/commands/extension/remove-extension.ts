/** `troupe extension remove`. */
import { hasWorkingPods } from '../../../health/assess.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { Deployment } from '../../../sdk/definitions/built-in-kinds.js';
import { EXTENSION_LABEL, KIND_ANNOTATION } from '../../../sdk/manifests/names.js';
import { validateName } from '../../../sdk/manifests/validate-extension.js';
import { Progress } from '../../../server/process/progress.js';
import { describePurge } from './describe-purge.js';
import { Crd, ExtensionCluster, waitUntil } from './extension-cluster.js';
import { describeObjects, findHeld, operatorKindOf, releaseHeld } from './held-objects.js';
import { requireConfirmation } from './require-confirmation.js';
import { stdout } from '../../../server/process/terminal.js';

interface RemoveOptions extends ConnectOptions {
  readonly purge?: boolean;
  readonly force?: boolean;
  readonly yes?: boolean;
  readonly timeout: number;
}

/** It never waits for the extension's pods to stop, because their node may be down. */
export async function removeExtension(name: string, options: RemoveOptions): Promise<void> {
  if (/\.m?[jt]s$/.test(name)) throw new Error(`${name} is a file: pass the name that the extension has in it`);
  validateName(name);
  const [cluster, labels] = [await ExtensionCluster.open(options), `${EXTENSION_LABEL}=${name}`];
  const [parts, crds] = [await cluster.findParts(name), await cluster.list(Crd, { labels })];
  if (parts.length + crds.length === 0) throw new Error(`this cluster has no extension ${name}`);
  const wait = (what: string, isDone: () => Promise<boolean>) =>
    new Progress().step(`Waiting for ${what}`, () => waitUntil(what, options.timeout, isDone));
  const [kind, isPurging] = [operatorKindOf(parts), options.purge && crds.length > 0];
  const crdNames = crds.map(({ metadata }) => metadata.name).join(', ');
  const held = kind && !options.force ? await findHeld(cluster, name, kind) : [];
  const isRunning = parts.some((part) => part.kind === Deployment.kind && hasWorkingPods(part));
  const purgesHeld = isPurging && crds.some(({ spec }) => spec.names.plural === kind?.plural);
  if (held.length > 0 && !(purgesHeld && isRunning))
    throw new Error(
      `${describeObjects(held, kind!)} could never be deleted without ${name}: delete them while it runs, or pass --force to skip their cleanup`,
    );
  if (isPurging) {
    stdout.write(await describePurge(crds, options));
    await requireConfirmation(`Delete all ${crdNames} and their children?`, options);
  }
  if (kind && options.force) {
    // Without its roles, the operator cannot add its finalizer again. The record of its kind stays for a retry.
    await cluster.delete(parts.filter(({ metadata }) => !metadata.annotations?.[KIND_ANNOTATION]));
    await wait('its finalizers to be removed', () => releaseHeld(cluster, name, kind));
  }
  if (isPurging) {
    await cluster.delete(crds);
    const isGone = async () => (await cluster.list(Crd, { labels })).length === 0;
    await wait(`all ${crdNames} to be deleted`, isGone).catch((error: Error) => {
      throw held.length > 0 ? new Error(`${error.message}: see the log of ${name}, or add --force`) : error;
    });
  }
  await cluster.delete(parts);
  const kept = crds.length > 0 && !isPurging ? ` Kept ${crdNames} and its objects; --purge deletes them.` : '';
  stdout.line(`Removed ${name}.${kept}`);
}
