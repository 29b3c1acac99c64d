/** Lets ordinary code run in the simulation: time and randomness come from the seed, and the console goes to the story. */
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { format } from 'node:util';
import { describeError } from '../findings/finding.js';
import { interceptRealIo } from './real-io.js';
import { installVirtualTimers, replaceInScope } from './virtual-timers.js';

/** Call it once, in a thread that runs only simulations. */
export function installVirtualGlobals(): void {
  installVirtualTimers();
  installSeededRandomness();
  for (const name of ['log', 'info', 'debug', 'warn', 'error'])
    replaceInScope(console, name, ({ log }, ...args: unknown[]) => log(format(...args)));
  replaceInScope(process, 'exit', ({ report }) => {
    const error = new Error('The extension called process.exit');
    report({ type: 'crash', message: `${describeError(error)}.` });
    throw error;
  });
  process.setMaxListeners(0); // Each evaluation of the user's file may add a signal handler.
  interceptRealIo();
  syncBuiltinESMExports();
}

function installSeededRandomness(): void {
  replaceInScope(Math, 'random', ({ random }) => random.next());
  for (const owner of [crypto, globalThis.crypto]) replaceInScope(owner, 'randomUUID', ({ random }) => random.uuid());
  replaceInScope(globalThis.crypto, 'getRandomValues', ({ random }, view: ArrayBufferView) => {
    new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(random.bytes(view.byteLength));
    return view;
  });
  replaceInScope(crypto, 'randomBytes', ({ random }, size: number, callback?: unknown) =>
    deliver(Buffer.from(random.bytes(size)), callback),
  );
  replaceInScope(crypto, 'randomInt', ({ random }, ...args: unknown[]) => {
    const limits = args.filter((arg) => typeof arg === 'number');
    return deliver(random.between(limits.at(-2) ?? 0, (limits.at(-1) ?? 1) - 1), args.at(-1));
  });
}

/** Passes the value to the callback if there is one, as the functions of `node:crypto` do. */
function deliver<T>(value: T, callback: unknown): T | undefined {
  if (typeof callback !== 'function') return value;
  queueMicrotask(() => void Reflect.apply(callback, undefined, [null, value]));
  return undefined;
}
