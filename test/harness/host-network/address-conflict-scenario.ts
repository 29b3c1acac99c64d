/** Prints who else has an address of this machine, before and after a device has it too. Runs in its own network namespace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { findOtherHolder } from '../../../node-agent/network/balancers/find-other-holder.js';
import { runExecutable } from '../../../node-agent/network/executables.js';

const ADDRESS = '10.250.9.9';
const ip = (...lines: string[]): Promise<string> => runExecutable('ip', ['-batch', '-'], `${lines.join('\n')}\n`);

async function untilUp(): Promise<void> {
  while (!/state UP/.test(await ip('link show here'))) await pause(50);
}

await ip('link add here type veth peer there address 02:00:00:00:00:01', `address add ${ADDRESS}/32 dev here`);
await ip('link set here up', 'link set there up');
await untilUp();
const alone = await findOtherHolder('here', ADDRESS);

// The device's namespace ends with its standard input.
const script = `echo; read _; ip address add ${ADDRESS}/24 dev there; ip link set there up; echo; read _`;
const device = spawn('unshare', ['--net', 'sh', '-c', script], { stdio: ['pipe', 'pipe', 'inherit'] });
await once(device.stdout, 'data');
await ip(`link set there netns ${device.pid}`);
device.stdin.write('\n');
await once(device.stdout, 'data');
let contested: string | undefined;
while (!contested) contested = await findOtherHolder('here', ADDRESS);
device.stdin.end();
console.log(JSON.stringify({ alone, contested }));
