/** One simulated process of the extension. It observes the calls to the user's functions, and how they fail. */
import type { Logger } from '../../../runtime/process/logger.js';
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import type { Admission } from '../../../sdk/definitions/admission.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { RunningExtension } from '../../../sdk/runner/start-extension.js';
import type { SimProcess } from '../../world/sim-process.js';
import { describeError } from '../findings/finding.js';
import type { RunContext } from '../findings/run-context.js';
import { changedFields, nameOf } from '../findings/story.js';
import { SkippableClock } from './skippable-clock.js';
import { inScope, type UserScope } from './user-scope.js';

const FUNCTIONS = ['reconcile', 'finalize', 'mutate', 'validate', 'score'];
/** How the SDK refuses an access that the definition does not declare. */
const UNDECLARED = /: (add \S+ to (reads|writes|owns)|set deletes)/;

type Mutate = NonNullable<Admission['mutate']>;

export class ExtensionProcess {
  readonly life: SimProcess;
  readonly clock: SkippableClock;
  readonly scope: UserScope;
  readonly logger: Logger;
  /** The calls to the user's functions that have not finished. */
  readonly pending = new Set<{ readonly text: string; readonly sinceMs: number }>();
  /** Why the latest run for an object failed, by its key. */
  readonly failures = new Map<string, string>();
  running: RunningExtension | undefined;
  lastWarning: string | undefined;
  resumedMs = Number.NEGATIVE_INFINITY;

  constructor(
    readonly name: string,
    private readonly run: RunContext,
    private readonly onActivity: (text: string) => void,
  ) {
    this.life = run.world.life(name);
    this.clock = new SkippableClock(this.life.clock);
    this.scope = {
      clock: this.clock,
      random: run.world.random(name),
      log: (text) => this.life.isAlive && run.story.add(name, `logs: ${text}`, true),
      report: (finding) => this.life.isAlive && run.report(finding),
      pauseFor: run.pauseFor,
    };
    const log = (isRoutine: boolean) => (fields: Record<string, unknown>, message: string) =>
      this.#log(fields, message, isRoutine);
    this.logger = { debug: log(true), info: log(true), warn: log(false), error: log(false) };
  }

  get isActive(): boolean {
    return this.life.isAlive && !this.life.isFrozen;
  }

  /** Returns the definition with functions that run in this process's scope. */
  observe(extension: Extension): Extension {
    const observed = { ...extension };
    if (observed.type === 'admission' && observed.mutate)
      observed.mutate = this.#twice(observed.mutate.bind(extension));
    for (const name of FUNCTIONS) {
      const fn: unknown = Reflect.get(observed, name);
      if (typeof fn !== 'function') continue;
      Reflect.set(observed, name, (first: KubeObject, context: unknown) => {
        const subject = extension.type === 'admission' ? (first['object'] as KubeObject) : first;
        return this.#call(name, subject, () => Reflect.apply(fn, extension, [first, context]) as unknown);
      });
    }
    return observed;
  }

  async #call(name: string, subject: KubeObject, fn: () => unknown): Promise<unknown> {
    const call = { text: `${name} for ${nameOf(subject)}`, sinceMs: this.run.world.elapsedMs };
    this.pending.add(call);
    this.failures.delete(keyOfObject(subject));
    this.onActivity(call.text);
    try {
      return await inScope({ ...this.scope, subject }, fn);
    } finally {
      this.pending.delete(call);
    }
  }

  /** The API server calls `mutate` again if another webhook modifies the object, which must then have no effect. */
  #twice(mutate: Mutate): Mutate {
    return async (request, context) => {
      const result = await mutate(request, context);
      if (result !== undefined) return result; // The SDK rejects it.
      const again = { ...request, object: structuredClone(request.object) };
      await mutate(again, { ...context, warn() {} });
      const fields = changedFields(request.object, again.object);
      if (fields.length === 0) return;
      const message = `When mutate runs on its own result for ${nameOf(request.object)}, it modifies ${fields.join(', ')} again.`;
      this.scope.report({ type: 'repeated-change', message });
    };
  }

  #log({ key, error, cause }: Record<string, unknown>, message: string, isRoutine: boolean): void {
    if (!this.life.isAlive) return;
    if (typeof key !== 'string' || error === undefined || !/^\w+ failed/.test(message)) {
      if (!isRoutine) this.lastWarning = typeof cause === 'string' ? `${message}: ${cause}` : message;
      return this.scope.log(isRoutine ? message : this.lastWarning!);
    }
    const failure = describeError(error);
    this.failures.set(key, failure);
    this.run.story.add(this.name, `${message.split(';')[0]} for ${key}: ${failure}`);
    if (UNDECLARED.test(failure)) this.scope.report({ type: 'missing-permission', message: `For ${key}: ${failure}` });
  }
}
