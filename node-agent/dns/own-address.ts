/**
 * Adds and removes node-local IP addresses. They are on `lo`, so every pod reaches them on its own node without any
 * rule.
 */
import { runExecutable } from '../network/executables.js';

/** The messages of older and newer kernels. */
const alreadyExists = /File exists|already assigned/;

const ip = (verb: 'add' | 'delete', address: string) =>
  runExecutable('ip', ['address', verb, `${address}/32`, 'dev', 'lo', 'scope', 'host']);

/** Returns false if the machine already has the address. Rejects without permission or without iproute2. */
export async function addOwnAddress(address: string): Promise<boolean> {
  try {
    await ip('add', address);
    return true;
  } catch (error) {
    if (alreadyExists.test((error as Error).message)) return false;
    throw error;
  }
}

/** Idempotent. */
export async function removeOwnAddress(address: string): Promise<void> {
  await ip('delete', address).catch(() => undefined);
}
