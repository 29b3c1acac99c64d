/** Installs the rules of port-gate-rules.ts, and sends them their signals. Needs root. */
import { createSocket, type Socket } from 'node:dgram';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { runExecutable } from '../../node-agent/network/executables.js';
import { deleteGateRules, type GatedPort, gateRules, gateSignals } from './port-gate-rules.js';
import type { PortGate } from './port-lease.js';

const LOOPBACK = '127.0.0.1';

export class NftablesPortGate implements PortGate {
  readonly #socket: Socket = createSocket('udp4').bind(0, LOOPBACK);
  readonly #failure = Promise.withResolvers<string>();
  /** Resolves with the reason once the port cannot be leased, so that another node must become the primary. */
  readonly failed: Promise<string> = this.#failure.promise;

  constructor(
    private readonly port: GatedPort,
    /** The current IPv4 address of a control-plane node. */
    private readonly addressOf: (machine: string) => string | undefined,
  ) {
    this.#socket.on('error', (error) => this.#fail(error));
  }

  async install(): Promise<void> {
    try {
      await runExecutable('nft', ['-f', '-'], gateRules(this.port));
    } catch (error) {
      throw this.#fail(error as Error);
    }
  }

  issueTicket(): Promise<boolean> {
    return this.#signal(gateSignals.issueTicket);
  }

  redeemTicket(): Promise<boolean> {
    return this.#signal(gateSignals.redeemTicket);
  }

  async setBlocked(machine: string, isBlocked: boolean): Promise<boolean> {
    const address = this.addressOf(machine);
    if (address === undefined) return true;
    const signal = isBlocked ? gateSignals.block : gateSignals.unblock;
    // A socket on loopback cannot address a peer, and a lasting one would be an open port.
    const socket = createSocket('udp4');
    const error = await new Promise<Error | null>((resolve) =>
      socket.on('error', resolve).send(Uint8Array.of(signal), this.port.storePort, address, resolve),
    );
    socket.close();
    // Only a datagram that was sent shows that the rules are missing. Without a route, no client reaches the peer either.
    return error !== null;
  }

  /** A lease that is still held expires on its own. */
  close(): void {
    this.#socket.close();
  }

  /** The rules run within the system call, which fails with EPERM if they have obeyed and dropped the datagram. */
  #signal(byte: number): Promise<boolean> {
    return new Promise((resolve, reject) =>
      this.#socket.send(Uint8Array.of(byte), this.port.storePort, LOOPBACK, (error: NodeJS.ErrnoException | null) =>
        error && error.code !== 'EPERM' ? reject(this.#fail(error)) : resolve(error !== null),
      ),
    );
  }

  #fail({ message }: Error): Error {
    const error = new Error(`failed to lease the store port ${this.port.storePort}: ${firstLine(message)}`);
    this.#failure.resolve(error.message);
    return error;
  }
}

/** Returns why the kernel would reject the rules, or undefined if it accepts them. Changes nothing. */
export function findGateProblem(port: GatedPort): Promise<string | undefined> {
  return runExecutable('nft', ['--check', '-f', '-'], gateRules(port)).then(
    () => undefined,
    (error: Error) =>
      `nftables cannot lease the store port (${firstLine(error.message)}): use a kernel with nftables and NAT`,
  );
}

/** Closes the port. Idempotent. */
export async function removeGateRules(): Promise<void> {
  if (findSystemExecutable('nft') !== undefined) await runExecutable('nft', ['-f', '-'], deleteGateRules);
}

const firstLine = (text: string): string => text.split('\n', 1)[0]!;
