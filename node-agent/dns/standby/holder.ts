/**
 * The agent's side of perl/hold-sockets.pl, the small process that keeps DNS answering after the agent has exited. It
 * gets each change of the records at once, because the copy on disk lags behind.
 */
import { closeSync, openSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../../runtime/process/clock.js';
import { findSystemExecutable } from '../../../runtime/programs/find-executable.js';
import { type Child, startProgram } from '../../../runtime/programs/start-program.js';
import { addressFile } from '../dns-files.js';
import type { FeedItems } from '../feed-records.js';
import type { DnsFeeds } from '../node-resolver.js';
import { HOLDER_MS_MAX, perlCommand } from './call-holder.js';
import { program } from './program.mjs';
import type { StandbySettings } from './standby-state.js';

export interface HolderOptions {
  readonly clock: Clock;
  readonly dataDirectory: string;
  readonly address: string;
  /** Whether the address was added for DNS, and is to be removed with it. */
  readonly ownsAddress: boolean;
  readonly descriptors: readonly number[];
  readonly feeds: DnsFeeds;
}

/** The standby server trades speed for memory. */
const NODE_FLAGS = ['--max-semi-space-size=1', '--v8-pool-size=1', '--max-lazy', '--no-opt', '--no-maglev'];
/** A holder that does not read is killed at this backlog, and the agent starts another. */
const BACKLOG_BYTES_MAX = 128 * 1024 * 1024;

export class Holder {
  readonly #sent = new Map<string, string>();
  readonly #exited = Promise.withResolvers<false>();
  readonly #held = Promise.withResolvers<true>();
  readonly #serving = Promise.withResolvers<true>();
  #isRunning = true;

  private constructor(
    private readonly child: Child,
    private readonly clock: Clock,
  ) {
    const onExit = (): void => {
      this.#isRunning = false;
      this.#exited.resolve(false);
    };
    child.on('error', onExit).on('exit', onExit);
    child.stdin!.on('error', () => {});
    child.stdout!.on('data', (data: Buffer) => (data.includes('serving') ? this.#serving : this.#held).resolve(true));
  }

  static async start(options: HolderOptions): Promise<Holder> {
    const { dataDirectory, address, ownsAddress, descriptors, feeds } = options;
    const [perl, args] = await perlCommand('hold-sockets.pl', dataDirectory);
    args.push(address, path.resolve(addressFile(dataDirectory)), (ownsAddress && findSystemExecutable('ip')) || '');
    const executable = openSync('/proc/self/exe', 'r');
    try {
      const child = startProgram(perl, [...args, ...NODE_FLAGS], {
        stdio: ['pipe', 'pipe', 'ignore', ...descriptors, executable],
        env: { MALLOC_ARENA_MAX: '1', UV_THREADPOOL_SIZE: '1', LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] },
        cwd: '/',
        detached: true,
      });
      const holder = new Holder(child, options.clock);
      holder.#write(`program\t${JSON.stringify(program)}\n`);
      for (const [name, feed] of Object.entries(feeds)) holder.#follow(name, feed as FeedItems<unknown>);
      return holder;
    } finally {
      closeSync(executable);
    }
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** A holder that is not needed exits with the agent. */
  update(settings: StandbySettings, isNeeded: boolean): void {
    for (const [key, value] of Object.entries({ settings, needed: isNeeded })) {
      const text = JSON.stringify(value);
      if (this.#sent.get(key) !== text) this.#write(`${key}\t${text}\n`);
      this.#sent.set(key, text);
    }
  }

  /** Resolves with whether the holder has received the records and the first update. */
  held(): Promise<boolean> {
    return this.#waitFor(this.#held.promise);
  }

  /** Starts the standby server and waits until it answers. Returns false if the holder has exited instead. */
  async handOver(): Promise<boolean> {
    this.child.stdin!.end();
    await this.#waitFor(this.#serving.promise);
    this.child.stdout!.destroy();
    this.child.unref();
    return this.#isRunning;
  }

  async #waitFor(event: Promise<true>): Promise<boolean> {
    const late = Promise.withResolvers<false>();
    const timer = this.clock.after(HOLDER_MS_MAX, () => late.resolve(false));
    return Promise.race([event, this.#exited.promise, late.promise]).finally(() => timer.cancel());
  }

  #follow(name: string, feed: FeedItems<unknown>): void {
    const send = (keys: readonly string[]): void =>
      this.#write(keys.map((key) => `${name} ${key}\t${JSON.stringify(feed.items.get(key)) ?? ''}\n`).join(''));
    send([...feed.items.keys()]);
    void this.#exited.promise.then(feed.onChange(send));
  }

  #write(lines: string): void {
    const input = this.child.stdin!;
    if (input.writableLength > BACKLOG_BYTES_MAX) this.child.kill('SIGKILL');
    else if (input.writable) input.write(lines);
  }
}
