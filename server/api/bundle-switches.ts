/** Applies `--disable-crd-bundles`, and `--edge off`, which disables the Gateway API's bundle. */
import type { OfferedTypes, OfferedTypesDependencies } from '../../gateway/offered/offered-types.js';
import { readIngressProxySetting } from '../../networking/proxy/ingress-proxy-setting.js';
import type { Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { bundles } from './served-extensions.js';

interface SwitchDependencies extends OfferedTypesDependencies {
  readonly offered: OfferedTypes;
  readonly store: Pick<SnapshotStore, 'getRecord'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly isSoleWriter: boolean;
}

/** A host may be started with another `--edge` while this gateway runs. */
const RECHECK_MS = 10_000;

/** Call this before the first request. Returns the function that stops following `--edge`. */
export async function applyBundleSwitches(deps: SwitchDependencies, disabled: readonly string[]): Promise<() => void> {
  const { offered, store, clock, logger, isSoleWriter } = deps;
  offered.setDisabled(disabled);
  // `--edge off` removes nothing, because another controller may be watching the stored types.
  for (const bundle of bundles.filter(({ name }) => disabled.includes(name))) {
    const { removeUnusedBundle } = await import('../../gateway/offered/remove-bundle.js');
    try {
      const crds = await removeUnusedBundle(deps, bundle, isSoleWriter);
      if (crds.length > 0) logger.warn({ bundle: bundle.name, crds }, 'kept the stored CRDs of a disabled bundle');
    } catch (error) {
      logger.warn({ bundle: bundle.name, error }, 'failed to remove the CRDs of a disabled bundle');
    }
  }
  let timer: Timer | undefined;
  let isFollowing = !isSoleWriter;
  const follow = async (): Promise<void> => {
    await readIngressProxySetting(store).then(
      (edge) => offered.setDisabled(edge === 'off' ? [...disabled, 'gateway-api'] : disabled),
      () => {}, // While the store is unavailable, the last value holds.
    );
    if (isFollowing) timer = clock.after(RECHECK_MS, () => void follow());
  };
  await follow();
  return () => {
    isFollowing = false;
    timer?.cancel();
  };
}
