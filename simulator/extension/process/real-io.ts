/**
 * Handles the user's real I/O. The usual ways to reach other systems are blocked to prevent accidents, which is not a
 * sandbox. Local work, such as reading a file or hashing, is allowed and takes no simulated time.
 */
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import { Server, Socket } from 'node:net';
import zlib from 'node:zlib';
import { describeError } from '../findings/finding.js';
import { currentScope, inScope } from './user-scope.js';
import { replaceInScope } from './virtual-timers.js';

const FILES = ['access', 'readFile', 'readdir', 'stat'];
const RETURN_PROMISES: readonly (readonly [object, readonly string[]])[] = [
  [fs.promises, FILES],
  [crypto.subtle, ['digest', 'sign', 'verify', 'encrypt', 'decrypt', 'deriveBits', 'deriveKey']],
  [crypto.subtle, ['generateKey', 'importKey', 'exportKey']],
];
const TAKE_CALLBACKS: readonly (readonly [object, readonly string[]])[] = [
  [fs, FILES],
  [crypto, ['generateKey', 'generateKeyPair', 'hkdf', 'pbkdf2', 'scrypt']],
  [zlib, ['gzip', 'gunzip', 'deflate', 'inflate']],
];

type Callback = (...args: unknown[]) => void;

export function interceptRealIo(): void {
  block(globalThis, ['fetch'], 'called fetch');
  block(Socket.prototype, ['connect'], 'opened a network connection');
  block(dgram, ['createSocket'], 'opened a UDP socket');
  const lookups = Object.keys(dns.promises).filter((name) => /^(lookup|resolve|reverse)/.test(name));
  for (const owner of [dns, dns.promises]) block(owner, lookups, 'sent a DNS query');
  block(childProcess, ['spawnSync', 'execSync', 'execFileSync'], 'started a program');
  block(childProcess.ChildProcess.prototype, ['spawn'], 'started a program');
  // A server for metrics is legitimate, but all simulated processes would compete for its port.
  Server.prototype.listen = function listen(this: Server) {
    return this;
  };
  for (const [owner, names] of RETURN_PROMISES) for (const name of names) pauseForPromise(owner, name);
  for (const [owner, names] of TAKE_CALLBACKS) for (const name of names) pauseForCallback(owner, name);
}

function block(owner: object, names: readonly string[], action: string): void {
  for (const name of names)
    Reflect.set(owner, name, () => {
      const error = new Error(`The extension ${action}, which a simulation does not allow`);
      currentScope()?.report({ type: 'real-io', message: `${describeError(error)}.` });
      throw error;
    });
}

function pauseForPromise(owner: object, name: string): void {
  const original = (Reflect.get(owner, name) as (...args: unknown[]) => Promise<unknown>).bind(owner);
  replaceInScope(owner, name, (scope, ...args: unknown[]) => scope.pauseFor(original(...args)));
}

function pauseForCallback(owner: object, name: string): void {
  const original = Reflect.get(owner, name) as Callback;
  replaceInScope(owner, name, (scope, ...args: unknown[]) => {
    const callback = args.at(-1);
    if (typeof callback !== 'function') return original(...args);
    const { promise, resolve } = Promise.withResolvers<unknown[]>();
    inScope(undefined, () => original(...args.slice(0, -1), (...results: unknown[]) => resolve(results)));
    void scope.pauseFor(promise).then((results) => (callback as Callback)(...results));
  });
}
