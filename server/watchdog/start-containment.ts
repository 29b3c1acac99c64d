/** Starts a control-plane process's watchdog, and loads what is set aside. */
import type { Contained } from '../../runtime/containment/containment.js';
import { IncidentRecord, type IncidentRecordDependencies } from '../../runtime/containment/incident-record.js';
import { type ContainmentFlags, parseStallLimitMs } from '../flags/containment-flags.js';
import type { ProcessContext } from '../process/process-ports.js';
import { IncidentFile } from './incident-file.js';
import { Watchdog } from './watchdog.js';
import { announceControllersOff } from '../../runtime/containment/controllers-off.js';

export interface ContainmentOptions
  extends ContainmentFlags,
    Pick<IncidentRecordDependencies, 'store' | 'sendToHosts'> {
  /** Unique in the cluster, and stable across restarts. */
  readonly name: string;
  readonly sleepsWhenIdle?: boolean;
  readonly isNew?: boolean;
}

/** Call it before any view opens. If the store is unavailable, it throws and has started nothing. */
export async function startContainment(
  options: ContainmentOptions,
  { clock, logger, dataDirectory, cleanups }: ProcessContext,
): Promise<Contained & { readonly incidents?: IncidentRecord }> {
  const { name, store, sendToHosts, sleepsWhenIdle = false, isNew = false } = options;
  const limitMs = parseStallLimitMs(options);
  if (limitMs === 0) return {};
  const file = new IncidentFile(dataDirectory, name);
  const { earlier } = file;
  const watchdog = new Watchdog({ name, limitMs, sleepsWhenIdle, isNew, file, clock, logger });
  const { containment } = watchdog;
  const record = new IncidentRecord({ store, clock, containment, sendToHosts, onStored: () => file.forgetEarlier() });
  record.add(earlier);
  await record.refresh();
  for (const { component, key, cause } of earlier.slice(-1))
    logger.error({ component, key }, `an earlier run ${cause}`);
  record.follow();
  watchdog.start();
  cleanups.push(
    () => record.stop(),
    () => watchdog.stop(),
  );
  return { containment, incidents: record };
}

/** Returns whether the controllers are off, and if so, keeps saying so until the process stops. */
export function reportControllersOff(
  { controllers, store, name }: ContainmentOptions,
  context: ProcessContext,
): boolean {
  if (controllers !== false) return false;
  context.progress.print(
    'Controllers are off: nothing is scheduled, replaced or cleaned up until a start without --no-controllers.',
  );
  context.cleanups.push(announceControllersOff(store, context.clock, name));
  return true;
}
