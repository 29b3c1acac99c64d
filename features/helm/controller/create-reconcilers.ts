/** The part of the Helm controller that is loaded on first use. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { OpenHelmSession } from '../helm-runner.js';
import { ChartReconciler, type FindCharts } from './chart-reconciler.js';
import { HelmSlots } from './helm-slots.js';
import { MemberRejections } from './member-rejections.js';
import { type LockDependencies, ReleaseLocks } from './release-locks.js';
import { RollbackReconciler } from './rollback-reconciler.js';

export interface Reconcilers {
  readonly charts: ChartReconciler;
  readonly rollbacks: RollbackReconciler;
}

export function createReconcilers(
  deps: Pick<LockDependencies, 'guards'> & { readonly kinds: KindCatalog; readonly openSession: OpenHelmSession },
  context: ControllerContext,
  stopping: AbortSignal,
  findCharts: FindCharts,
): Reconcilers {
  const openSession: LockDependencies['openSession'] = (delegation) => deps.openSession(delegation, stopping);
  const locks = new ReleaseLocks({ ...deps, openSession });
  const slots = new HelmSlots(context.clock);
  const rejections = new MemberRejections(context, deps.kinds);
  return {
    charts: new ChartReconciler(context, locks, slots, findCharts, rejections),
    rollbacks: new RollbackReconciler(context, locks, slots),
  };
}
