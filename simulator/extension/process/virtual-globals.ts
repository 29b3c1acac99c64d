/**
 * Lets ordinary code run in the simulation: time and randomness come from the seed, and the console goes to the story.
 * The usual ways to reach other systems are blocked to prevent accidents. This is not a sandbox.
 */
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import { format } from 'node:util';
import { describeError } from '../findings/finding.js';
import { currentScope } from './user-scope.js';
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
  block(globalThis, 'fetch', 'called fetch');
  block(Socket.prototype, 'connect', 'opened a network connection');
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) block(childProcess, name, 'started a program');
  block(childProcess.ChildProcess.prototype, 'spawn', 'started a program');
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

function block(owner: object, name: string, action: string): void {
  Reflect.set(owner, name, () => {
    const error = new Error(`The extension ${action}, which a simulation does not allow`);
    currentScope()?.report({ type: 'real-io', message: `${describeError(error)}.` });
    throw error;
  });
}
