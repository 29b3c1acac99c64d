/** Runs the driver's checks in a process on a bare machine, because the driver changes the network that it runs in. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import type { BareMachine } from '../harness/platforms/bare-machine.js';

export interface RemoteDriver {
  /** As the machine sees it. */
  readonly socketPath: string;
  readonly version: string;
  /** Runs one of `driverChecks`. One at a time. */
  check(title: string): Promise<void>;
  /** Removes the checks' pods, and stops containerd. */
  stop(): Promise<void>;
}

export async function startRemoteDriver(machine: BareMachine): Promise<RemoteDriver> {
  const directory = path.join(machine.directory, 'driver');
  mkdirSync(directory);
  const [program, ...args] = [
    ...machine.entering,
    process.execPath,
    path.join(import.meta.dirname, 'driver-process.js'),
    directory,
  ];
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const exited = once(child, 'exit');
  const nextMessage = async () => {
    const [message] = await Promise.race([once(child, 'message'), exited.then(() => [undefined])]);
    if (message === undefined) throw new Error("the driver's process has exited");
    return message as { socketPath: string; version: string; failure?: string };
  };
  return {
    ...(await nextMessage()),
    async check(title) {
      child.send(title);
      const { failure } = await nextMessage();
      if (failure) throw new Error(failure);
    },
    async stop() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}
