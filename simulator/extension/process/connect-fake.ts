/** Connects a process of the extension to the user's fake of an external system, with latency and faults. */
import { inspect, types } from 'node:util';
import { describeError } from '../findings/finding.js';
import type { RunContext } from '../findings/run-context.js';
import { abbreviate } from '../findings/story.js';
import type { ExtensionProcess } from './extension-process.js';
import type { FaultInjector } from './fault-injector.js';
import { inScope, type UserScope } from './user-scope.js';

/** How long a process that was paused cannot reach the fake. It has noticed the loss of its Lease by then. */
const FENCED_MS = 1_000;

export interface FakeParts extends RunContext {
  readonly faults: FaultInjector;
  /** The fake's timers outlive the processes that call it. */
  readonly testScope: UserScope;
}

const thrownByFake = new WeakSet<object>();

/**
 * Each process evaluates the user's file again, so it has its own copy of an error class that the fake throws. This
 * makes `instanceof` accept the fake's errors for a class with the same source. Call it once.
 */
export function shareErrorClasses(): void {
  const isOrdinaryInstance = Function.prototype[Symbol.hasInstance];
  Object.defineProperty(Error, Symbol.hasInstance, {
    value(this: ErrorConstructor, value: object): boolean {
      if (isOrdinaryInstance.call(this, value)) return true;
      if (!thrownByFake.has(value)) return false;
      for (let at = Reflect.getPrototypeOf(value); at; at = Reflect.getPrototypeOf(at))
        if (at.constructor.name === this.name && String(at.constructor) === String(this)) return true;
      return false;
    },
  });
}

/** Marks an error as the fake's, and throws it again. */
function rethrow(error: unknown): never {
  if (typeof error === 'object' && error !== null) thrownByFake.add(error);
  throw error;
}

/** Whether a value may have methods that call the external system, unlike a Map or a list. */
const isClient = (value: unknown): value is object =>
  typeof value === 'function' || Object.prototype.toString.call(value) === '[object Object]';

export function connectFake(fake: unknown, process: ExtensionProcess, parts: FakeParts): unknown {
  const connect = (value: unknown, owner: unknown, path: string): unknown => {
    if (!isClient(value)) return value;
    // A proxy of the value itself could not replace the members of a frozen object.
    return new Proxy(typeof value === 'function' ? () => {} : {}, {
      get: (_, name) => connect(Reflect.get(value, name), value, `${path}.${String(name)}`),
      set: (_, name, member) => Reflect.set(value, name, member),
      has: (_, name) => Reflect.has(value, name),
      ownKeys: () => Reflect.ownKeys(value),
      getOwnPropertyDescriptor(_, name) {
        const descriptor = Reflect.getOwnPropertyDescriptor(value, name);
        return descriptor && { ...descriptor, configurable: true };
      },
      apply(_, __, args: unknown[]) {
        const text = `${path}(${abbreviate(args.map(show).join(', '), 100)})`;
        const invoke = () =>
          inScope(parts.testScope, () => Reflect.apply(value as () => unknown, owner, args) as unknown);
        return callFake({ text, invoke, isAsync: types.isAsyncFunction(value) }, process, parts);
      },
    });
  };
  return connect(fake, undefined, 'external');
}

const show = (value: unknown): string => inspect(value, { breakLength: Infinity, depth: 1 });

interface FakeCall {
  readonly text: string;
  readonly invoke: () => unknown;
  /** Whether the function is known to return a promise, without calling it. */
  readonly isAsync: boolean;
}

function callFake({ text, invoke, isAsync }: FakeCall, process: ExtensionProcess, parts: FakeParts): unknown {
  const { world, story, faults } = parts;
  if (!process.life.isAlive) return new Promise(() => {});
  // Only the external system could reject a former leader's call, so no operator could pass a test with such calls.
  if (isAsync && (process.life.isFrozen || world.elapsedMs < process.resumedMs + FENCED_MS))
    return Promise.reject(new Error('connection reset'));
  let begun: unknown;
  try {
    begun = isAsync ? undefined : invoke();
  } catch (error) {
    rethrow(error);
  }
  if (!isAsync && !types.isPromise(begun)) return begun;
  if (types.isPromise(begun)) begun.catch(() => {}); // It is awaited only after the latency.
  return faults.perform(process, { intent: `call ${text}`, hasBegun: !isAsync }, async () => {
    world.trace.add(`${process.name} ${text}`);
    try {
      const result = await (isAsync ? invoke() : begun);
      story.add(process.name, `calls ${text}${result === undefined ? '' : ` → ${abbreviate(show(result), 60)}`}`);
      return result;
    } catch (error) {
      story.add(process.name, `calls ${text}, which throws: ${describeError(error)}`);
      return rethrow(error);
    }
  });
}
