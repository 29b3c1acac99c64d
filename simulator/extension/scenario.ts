/** Performs the steps of a plan against a running extension. */
import { groupSiblings, type Siblings } from './findings/settled-checks.js';
import type { Change } from './findings/write-log.js';
import { type Action, describeDuration, type Plan } from './plan/plan.js';
import { Settler, type SettlerParts } from './settler.js';
import { submitObject } from './workload/submit-object.js';

/** A timer that starts when another one fires must also get its turn. */
const SKIP_PARTS = 2;
/** Shorter timers cannot be skipped. */
const IDLE_WAIT_MS = 20_000;

/** What a run saw that only a comparison with a control run can judge. Both maps are by the index of the step. */
export interface Observations {
  readonly siblings: ReadonlyMap<number, ReadonlyMap<string, Siblings>>;
  /** What the extension changed after a `restart` or `idle` action. */
  readonly changes: ReadonlyMap<number, readonly Change[]>;
}

/** Returns a change to a type that the control run did not change. Names may contain the time, so they are ignored. */
export const findExtraChange = (changes: readonly Change[], control: readonly Change[] | undefined) =>
  control && changes.find(({ type }) => !control.some((other) => other.type === type));

export class Scenario implements Observations {
  readonly siblings = new Map<number, ReadonlyMap<string, Siblings>>();
  readonly changes = new Map<number, readonly Change[]>();
  /** How many steps have begun. */
  steps = 0;
  /** Whether an object of the plan has reached the extension. */
  hasReached = false;
  readonly #settler: Settler;
  #isSettled = true;

  constructor(
    private readonly parts: SettlerParts,
    private readonly control: Partial<Observations>,
  ) {
    this.#settler = new Settler(parts);
  }

  async perform(plan: Plan): Promise<void> {
    const { processes, client, story } = this.parts;
    await this.#settler.settle();
    story.begin();
    for (const [index, { fault, action, gapMs }] of plan.entries()) {
      const needsQuiet = ['skip-time', 'restart', 'idle'].includes(action.type);
      if (needsQuiet && !this.#isSettled) await this.#settle(index - 1);
      this.steps = index + 1;
      if (fault) processes.inject(fault);
      await this.#act(action, index);
      this.#isSettled = false;
      if (gapMs === undefined || index === plan.length - 1) await this.#settle(index);
      else await client.sleep(gapMs);
    }
  }

  async #settle(index: number): Promise<void> {
    await this.#settler.settle(this.control.siblings?.get(index));
    this.siblings.set(index, groupSiblings(this.parts, this.parts.processes.writes.created()));
    this.#isSettled = true;
  }

  async #act(action: Action, index: number): Promise<void> {
    const { workload } = this.parts;
    switch (action.type) {
      case 'create':
      case 'recreate':
        if (action.type === 'recreate') await workload.delete(action.object);
        await workload.create(action.object);
        this.hasReached ||= workload.hasCreated;
        return;
      case 'edit':
        return workload.edit(action.object);
      case 'delete':
        return workload.delete(action.object, action.isForeground);
      case 'delete-all':
        for (const object of workload.objects) await workload.delete(object);
        return;
      case 'delete-child':
        return workload.deleteChild(action.pick);
      case 'edit-child':
        return workload.editChild(action.pick);
      case 'replace-input':
        return workload.replaceInput(action.pick);
      case 'relabel-node':
        return workload.relabelNode(action.pick);
      case 'submit':
        workload.rejection = await submitObject(action, this.parts);
        this.hasReached ||= workload.rejection === undefined;
        return;
      case 'skip-time':
        return this.#skipTime(action.ms);
      case 'restart':
      case 'idle':
        return this.#observeChanges(action, index);
    }
  }

  async #skipTime(ms: number): Promise<void> {
    this.parts.story.add('clock', `advances by ${describeDuration(ms)}`);
    this.parts.processes.writes.reset();
    for (let part = 0; part < SKIP_PARTS; part++) await this.#settler.skipTime(ms / SKIP_PARTS);
  }

  async #observeChanges(action: Extract<Action, { type: 'restart' | 'idle' }>, index: number): Promise<void> {
    const { processes, client, story, report } = this.parts;
    processes.writes.reset();
    if (action.type === 'restart') {
      story.add('user', 'restarts the extension, which had nothing left to do');
      await processes.restart();
      await this.#settler.waitUntilQuiet();
    } else {
      await client.sleep(IDLE_WAIT_MS);
      await this.#settler.skipTime(action.ms);
    }
    const changes = [...processes.writes.changes];
    this.changes.set(index, changes);
    const extra = findExtraChange(changes, this.control.changes?.get(index));
    if (extra) report({ type: 'missed-change', message: `Only after a restart, the extension ${extra.text}.` });
  }
}
