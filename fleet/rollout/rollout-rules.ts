/** Decides which workers a rollout upgrades next, and when a stage has succeeded. Pure. */
import type { MachineProgress, Rollout, UpgradeReport } from './rollout.js';

/** Selects the workers without a site. */
const NO_SITE = ':no-site';
/** Selects the workers that no other stage selects. */
export const REST = ':rest';
/** Twice the longest delay with which a worker's update stream reconnects. */
export const SILENCE_MAX_MS = 20 * 60_000;
/** How long an upgraded worker gets to start its agent before it must be able to hold its site's address. */
export const SETTLE_MS = 60_000;

export interface Worker {
  readonly name: string;
  readonly site?: string | undefined;
  /** `Manual`: its version cannot take part in a rollout. */
  readonly availability: 'Pending' | 'Offline' | 'Manual';
  /** The version that its agent last reported. */
  readonly version?: string | undefined;
  /** Its site has an address, which is lost while none of the site's agents runs. */
  readonly sharesAddress?: boolean | undefined;
}

/** Returns -1 for a worker that no stage selects. */
export function stageOf(stages: Rollout['stages'], { site = NO_SITE }: Pick<Worker, 'site'>): number {
  const named = stages.findIndex((stage) => stage.includes(site));
  return named >= 0 ? named : stages.findIndex((stage) => stage.includes(REST));
}

/** A stage that selects nothing is most likely mistyped, and could never succeed. */
export function findStageProblem(stages: Rollout['stages'], workers: readonly Worker[]): string | undefined {
  const selectors = stages.flat();
  const repeated = selectors.find((selector, at) => selectors.indexOf(selector) !== at);
  if (repeated !== undefined) return `${repeated} is listed twice`;
  const used = new Set(workers.map(({ site = NO_SITE }) => (selectors.includes(site) ? site : REST)));
  const unused = selectors.find((selector) => !used.has(selector));
  return unused === undefined ? undefined : `${unused} selects no worker`;
}

export const progressOf = ({ machines }: Rollout, name: string): MachineProgress | undefined =>
  Object.hasOwn(machines, name) ? machines[name] : undefined;

export const stateOf = (rollout: Rollout, worker: Worker): MachineProgress['state'] | Worker['availability'] =>
  progressOf(rollout, worker.name)?.state ?? worker.availability;

export const isActive = (progress: MachineProgress | undefined): boolean =>
  progress?.state === 'Downloading' || progress?.state === 'Restarting';

export const isFinished = ({ phase, succeeded, stages }: Rollout): boolean =>
  phase === 'Aborted' || succeeded === stages.length;

/** Releases or fails the machines that are gone, moves on to the next stage, and fills the free slots. */
export function advance(before: Rollout, workers: readonly Worker[], nowMs: number): Rollout {
  let rollout = before;
  for (const [name, progress] of Object.entries(before.machines).filter(([, each]) => isActive(each))) {
    const worker = workers.find((candidate) => candidate.name === name);
    // A machine that is silent after its restart stays active, because the new version may be the cause.
    if (!worker || (progress.state === 'Downloading' && worker.availability === 'Offline'))
      rollout = withProgress(rollout, name, undefined);
    else if (nowMs > progress.deadlineMs!) {
      const message = `it stopped reporting while ${progress.state.toLowerCase()}`;
      rollout = withProgress(rollout, name, { state: 'Failed', message });
    }
  }
  if (rollout.phase !== 'Running') return rollout;
  let { succeeded } = rollout;
  while (hasSucceeded(rollout, workers, succeeded)) succeeded++;
  const free = rollout.maxUnavailable - Object.values(rollout.machines).filter(isActive).length;
  const due = workers.filter((worker) => {
    const stage = stageOf(rollout.stages, worker);
    return stage >= 0 && stage <= succeeded && stateOf(rollout, worker) === 'Pending';
  });
  const next = keepSiteAddresses(due, findBusySites(rollout, workers, nowMs));
  const offered: MachineProgress = { state: 'Downloading', offeredMs: nowMs, deadlineMs: nowMs + SILENCE_MAX_MS };
  const offers = Object.fromEntries(next.slice(0, Math.max(free, 0)).map(({ name }) => [name, offered]));
  return { ...rollout, succeeded, machines: { ...rollout.machines, ...offers } };
}

/** Returns the sites in which an agent restarts, or may still be starting. */
function findBusySites(rollout: Rollout, workers: readonly Worker[], nowMs: number): Set<Worker['site']> {
  const busy = workers.filter(({ name }) => {
    const progress = progressOf(rollout, name);
    return isActive(progress) || Math.abs(nowMs - (progress?.upgradedMs ?? Number.NEGATIVE_INFINITY)) < SETTLE_MS;
  });
  return new Set(busy.map(({ site }) => site));
}

/** Of the workers that share an address, only one at a time may restart. */
function keepSiteAddresses(due: readonly Worker[], busySites: ReadonlySet<Worker['site']>): Worker[] {
  const taken = new Set(busySites);
  const chosen: Worker[] = [];
  for (const worker of due) {
    if (worker.sharesAddress && taken.has(worker.site)) continue;
    taken.add(worker.site);
    chosen.push(worker);
  }
  return chosen;
}

/** Offline machines do not block a stage, but one in which no machine was upgraded proves nothing. */
function hasSucceeded(rollout: Rollout, workers: readonly Worker[], stage: number): boolean {
  const members = workers.filter((worker) => stageOf(rollout.stages, worker) === stage);
  const states = new Set(members.map((worker) => stateOf(rollout, worker)));
  return (
    states.has('Upgraded') && !(['Pending', 'Downloading', 'Restarting'] as const).some((each) => states.has(each))
  );
}

/** The report is accepted if the machine then has the reported state. `timeoutMs` is the manifest's. */
export function applyReport(
  rollout: Rollout,
  name: string,
  { offeredMs, state, message }: UpgradeReport,
  { nowMs, timeoutMs }: { readonly nowMs: number; readonly timeoutMs: number },
): Rollout {
  if (progressOf(rollout, name)?.offeredMs !== offeredMs) return rollout;
  if (state === 'Upgraded') return withProgress(rollout, name, { state, upgradedMs: nowMs });
  if (!isActive({ state })) return withProgress(rollout, name, state === 'Failed' ? { state, message } : { state });
  if (rollout.phase !== 'Running') return withProgress(rollout, name, undefined);
  const deadlineMs = nowMs + SILENCE_MAX_MS + (state === 'Restarting' ? timeoutMs : 0);
  return withProgress(rollout, name, { state, message, offeredMs, deadlineMs });
}

/** Downloads are withdrawn. Machines that are restarting go on, and their outcome is recorded. */
export function stopRollout(rollout: Rollout, phase: 'Paused' | 'Halted' | 'Aborted', message?: string): Rollout {
  const machines = Object.entries(rollout.machines).filter(([, { state }]) => state !== 'Downloading');
  return { ...rollout, phase, message, machines: Object.fromEntries(machines) };
}

/** Machines that have failed are tried again, unless they are skipped. */
export function resumeRollout(rollout: Rollout, skipsFailed: boolean): Rollout {
  const machines = Object.entries(rollout.machines).flatMap(([name, progress]): [string, MachineProgress][] => {
    if (progress.state !== 'Failed') return [[name, progress]];
    return skipsFailed ? [[name, { ...progress, state: 'Skipped' }]] : [];
  });
  return { ...rollout, phase: 'Running', message: undefined, machines: Object.fromEntries(machines) };
}

function withProgress(rollout: Rollout, name: string, progress: MachineProgress | undefined): Rollout {
  const { [name]: _, ...others } = rollout.machines;
  const next = { ...rollout, machines: progress ? { ...others, [name]: progress } : others };
  const halts = progress?.state === 'Failed' && rollout.phase !== 'Aborted';
  return halts ? stopRollout(next, 'Halted', `${name} failed: ${progress.message}`) : next;
}
