/** Makes `Date` and Node's timers use the simulated clock when the user's code calls them. */
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { sleep, type Timer } from '../../../runtime/process/clock.js';
import { describeError } from '../findings/finding.js';
import { currentScope, inScope, type UserScope } from './user-scope.js';

type Callback = (...args: unknown[]) => void;

/** Replaces a function for callers in a scope. Other callers get the original. */
export function replaceInScope<Args extends unknown[]>(
  owner: object,
  name: string,
  replacement: (scope: UserScope, ...args: Args) => unknown,
): void {
  const original = Reflect.get(owner, name) as (...args: Args) => unknown;
  const apply = (target: typeof original, self: unknown, args: Args) => {
    const scope = currentScope();
    return scope ? replacement(scope, ...args) : Reflect.apply(target, self, args);
  };
  Reflect.set(owner, name, new Proxy(original, { apply }));
}

class VirtualTimeout {
  #timer: Timer | undefined;

  constructor(
    private readonly scope: UserScope,
    private readonly fn: () => void,
    private readonly ms: number | undefined,
    private readonly repeats: boolean,
  ) {
    this.refresh();
  }

  refresh(): this {
    this.close();
    this.#timer = this.scope.clock.after(delayOf(this.ms), () => this.#fire());
    return this;
  }

  close(): void {
    this.#timer?.cancel();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  #fire(): void {
    if (this.repeats) this.refresh();
    try {
      inScope(this.scope, this.fn);
    } catch (error) {
      this.scope.report({ type: 'crash', message: `A timer's callback threw: ${describeError(error)}` });
    }
  }
}

/** As in Node, an invalid delay or one of more than 24.8 days becomes 1 ms. */
const delayOf = (ms = 0): number => (ms >= 1 && ms < 2 ** 31 ? ms : 1);

export function installVirtualTimers(): void {
  for (const owner of [globalThis, timers]) {
    for (const name of ['setTimeout', 'setInterval'])
      replaceInScope(owner, name, (scope, fn: Callback, ms?: number, ...args: unknown[]) => {
        return new VirtualTimeout(scope, () => fn(...args), ms, name === 'setInterval');
      });
    replaceInScope(owner, 'setImmediate', (scope, fn: Callback, ...args: unknown[]) => {
      return new VirtualTimeout(scope, () => fn(...args), 0, false);
    });
    for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate'])
      replaceInScope(owner, name, (_, timeout?: Partial<VirtualTimeout> | null) => timeout?.close?.());
  }
  replaceInScope(
    timerPromises,
    'setTimeout',
    ({ clock }, ms?: number, value?: unknown, to?: { signal?: AbortSignal }) =>
      sleep(clock, delayOf(ms), to?.signal).then(() => value),
  );
  replaceInScope(timerPromises, 'setImmediate', ({ clock }, value?: unknown) => sleep(clock, 1).then(() => value));
  replaceInScope(AbortSignal, 'timeout', ({ clock }, ms: number) => {
    const controller = new AbortController();
    clock.after(ms, () =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
    );
    return controller.signal;
  });
  replaceInScope(performance, 'now', ({ clock }) => clock.monotonic() + clock.skippedMs);
  replaceInScope(Date, 'now', ({ clock }) => clock.now());
  globalThis.Date = new Proxy(Date, {
    construct: (target, args, subclass) =>
      Reflect.construct(target, args.length === 0 ? [target.now()] : args, subclass) as Date,
    apply: (target) => new target(target.now()).toString(),
  });
}
