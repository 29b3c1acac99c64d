/** Makes requests for CRDs find the enabled bundles, whether or not an earlier request has stored them. */
import { BUNDLES_FLAG, switchesOf } from '../../schemas/custom/crd-bundles.js';
import type { CustomResourceDefinition } from '../../schemas/custom/definition.js';
import type { VerbName } from '../access/verb-name.js';
import { listOptionsOf, watchOptionsOf } from '../lists/list-options.js';
import type { ResourceCall, Verb } from '../resource-call.js';
import { unstoredEntry } from './unstored-entry.js';
import { bundledDefinition, isHelm, mayTakeOver } from '../offered/takeover.js';
import { StatusError } from '../../schemas/errors.js';
import type { Bundle } from '../offered/bundles.js';

async function install(call: ResourceCall, isWanted: (definition: CustomResourceDefinition) => boolean): Promise<void> {
  if (isHelm(call) || call.query.boolean('storedOnly')) return;
  // CRDs must stay readable while writes fail, for example because a webhook is down.
  call.warnings.push(...((await call.deps.offered?.ensureStored(isWanted)) ?? []));
}

/** Installs the bundle that has this CRD, if any, and names its switch to a client that may be colliding with it. */
export async function prepareDefinition(call: ResourceCall, verb: VerbName, name: string): Promise<void> {
  const { offered } = call.deps;
  const bundle = offered?.bundleOf(name);
  if (!offered || !bundle || isHelm(call)) return;
  await install(call, ({ metadata }) => metadata.name === name);
  // Terraform gives up after a get. Only the CRDs of other projects are installed that way.
  if ((verb === 'get' && !mayTakeOver(call, name)) || !(await bundledDefinition(call.deps, name))) return;
  if (offered.isEnabled(bundle))
    call.warnings.push(
      `the CRD ${name} comes with Troupe; to remove it or manage it yourself, set ${BUNDLES_FLAG} ${bundle.name}`,
    );
  else if (verb !== 'delete')
    call.warnings.push(
      `the CRD ${name} remains from the disabled bundle ${bundle.name}; deleting it also deletes its objects`,
    );
}

/** Wraps a verb of CRDs. Create learns the name only from its body, and calls `prepareDefinition` itself. */
export const withBundles =
  (run: Verb, verb: VerbName): Verb =>
  async (call) => {
    if (verb === 'list' || verb === 'watch') {
      const { selection } = verb === 'list' ? listOptionsOf(call) : watchOptionsOf(call);
      await install(call, ({ apiVersion, kind, metadata }) =>
        selection.matches(unstoredEntry({ apiVersion, kind, metadata })),
      );
    } else if (call.path.name !== undefined) await prepareDefinition(call, verb, call.path.name);
    return run(call);
  };

export function disabledBundleError(type: string, { name }: Bundle): StatusError {
  const switches = switchesOf(name);
  return new StatusError(404, 'NotFound', `${type} is not served, because ${switches} disables the bundle ${name}`);
}
