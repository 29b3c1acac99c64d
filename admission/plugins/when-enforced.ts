/**
 * Applies limits and policies only in clusters that enforce them. Older versions merely stored such objects, and an
 * upgrade must not break running workloads. In their clusters, would-be denials are only recorded until an
 * administrator turns enforcement on.
 */
import { ENFORCED, isEnforced } from '../../schemas/kinds/core/enforcement.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin, Hold } from '../../runtime/writes/admission-plugin.js';
import type { PluginDryRun } from '../plugin-dry-run.js';

/** Wraps a plugin so that it has no effect while enforcement is off. */
export function whenEnforced(known: ObjectLookup, plugin: AdmissionPlugin, rehearsal?: PluginDryRun): AdmissionPlugin {
  const ifEnforced = <R>(act: () => R | Promise<R>, otherwise?: () => void): R | undefined | Promise<R | undefined> =>
    andThen(known.find('namespaces', ENFORCED.namespace), (found) => {
      if (isEnforced(found?.object)) return act();
      otherwise?.();
      return undefined;
    });
  return {
    ...plugin,
    ...(plugin.change
      ? {
          change: (request, round) =>
            ifEnforced(
              () => plugin.change!(request, round),
              () => rehearsal?.change(plugin, request, round),
            ),
        }
      : {}),
    ...(plugin.check
      ? {
          check: (request) =>
            ifEnforced(
              () => plugin.check!(request),
              () => rehearsal?.check(plugin, request),
            ),
        }
      : {}),
    ...(plugin.reserve
      ? {
          reserve: (request, cluster) =>
            holdIfEnforced(
              (act) => ifEnforced(act, () => rehearsal?.reserve(plugin, request, cluster)),
              () => plugin.reserve!(request, cluster),
            ),
        }
      : {}),
  };
}

type IfEnforced = <R>(act: () => R | Promise<R>) => R | undefined | Promise<R | undefined>;

function holdIfEnforced(ifEnforced: IfEnforced, make: () => Hold): Hold {
  const hold = make();
  let isTaken = false;
  return {
    dependsOnVersion: hold.dependsOnVersion ?? false,
    async acquire() {
      return ifEnforced(() => {
        isTaken = true;
        return hold.acquire();
      });
    },
    async settle(written) {
      if (isTaken) await hold.settle(written);
    },
  };
}
