/**
 * Leases an address in several ways, and prints after each whether the machine has it. Runs in its own network
 * namespace.
 */
import { networkInterfaces } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { LeasedAddresses } from '../../../node-agent/network/leased-addresses/leased-addresses.js';
import { runExecutable } from '../../../node-agent/network/executables.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';

const shared = { address: '10.250.9.9', interface: 'here' };
const clock = new SystemClock();
const exists = () => networkInterfaces()['here']?.some(({ address }) => address === shared.address) === true;
const macs = async () => runExecutable('ip', ['neighbour', 'show', shared.address, 'dev', 'there']);

await runExecutable('ip', ['-batch', '-'], 'link add here type veth peer there\nlink set here up\nlink set there up\n');
// Simulates a neighbor that cached the address for another machine. It shares this kernel, which would otherwise drop
// announcements of a local address as spoofed.
await runExecutable('sh', ['-c', 'echo 1 > /proc/sys/net/ipv4/conf/there/accept_local']);
await runExecutable('ip', `neighbour add ${shared.address} lladdr 02:00:00:00:00:01 dev there nud stale`.split(' '));
while (!/state UP/.test(await runExecutable('ip', ['link', 'show', 'here']))) await pause(50);
const leased = new LeasedAddresses({ clock, logger: silentLogger });
const holds = async (ms: number) => [await leased.hold(shared, clock.monotonic() + ms), exists()];

const late = await holds(900);
const inTime = await holds(60_000);
const isNeighbourTold = !(await macs()).includes('02:00:00:00:00:01');
await leased.releaseAddress(shared);
const isThereAfterGivingBack = exists();
await leased.releaseAddress(shared);
const elsewhere = await leased.hold({ ...shared, interface: 'none' }, clock.monotonic() + 5_000).catch(String);
const briefly = await holds(2_900);
leased.close();
while (exists()) await pause(50);
console.log(JSON.stringify({ late, inTime, isNeighbourTold, isThereAfterGivingBack, elsewhere, briefly }));
