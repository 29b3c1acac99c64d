/**
 * Carries Ethernet frames between a site's bridge and the lab's (see uplink.ts). It works in user space because many
 * kernels lack netem. Like a router with NAT, it lets in only the responses to what the site has sent.
 */
import { execFileSync } from 'node:child_process';
import { read, writeSync } from 'node:fs';
import type { LinkConditions } from './uplink.js';

/** The modem's buffer: four seconds at 64 kbit/s, since cellular links queue that much. A fast link gets 250 ms. */
const BUFFER_BYTES_MIN = 32 * 1024;
const BUFFER_MS = 250;
const ETHERNET_BYTES = 14;
const [IPV4, ARP, IPV6] = [0x0800, 0x0806, 0x86dd];
const [TCP, UDP, ICMPV6] = [6, 17, 58];
const [SYN, ACK] = [0x02, 0x10];

const [outside, bridge, insideTap, outsideTap] = process.argv.slice(2);
let conditions: LinkConditions = {};
let traffic = noTraffic();
/** The pairs of ports between which the site has sent UDP. */
const udpFlows = new Set<string>();
/** A fixed seed gives every run the same pattern of losses. */
let seed = 1;

for (const line of [
  `link add ${bridge} type bridge`,
  `link set ${bridge} up`,
  `link set ${bridge}-in master ${bridge} up`,
  `link set ${bridge}-out master ${outside} up`,
])
  execFileSync('busybox', ['ip', ...line.split(' ')]);
carry('up', Number(insideTap), Number(outsideTap));
carry('down', Number(outsideTap), Number(insideTap));
process.on('message', (request: { conditions?: LinkConditions }) => {
  process.send?.(traffic);
  if (request.conditions) conditions = request.conditions;
  else traffic = noTraffic();
});
// A normal exit would wait for the blocked reads.
process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
process.send?.('ready');

function noTraffic(): { upBytes: number; downBytes: number; bytesByPort: Record<string, number> } {
  return { upBytes: 0, downBytes: 0, bytesByPort: {} };
}

function carry(direction: 'up' | 'down', from: number, to: number): void {
  const buffer = Buffer.alloc(65_536);
  const inFlight: { frame: Buffer; arrivesMs: number }[] = [];
  let busyUntilMs = 0;
  const deliver = () => {
    while (inFlight[0] && inFlight[0].arrivesMs <= performance.now()) writeSync(to, inFlight.shift()!.frame);
    if (inFlight[0]) setTimeout(deliver, Math.max(0, inFlight[0].arrivesMs - performance.now()));
  };
  const transmit = (frame: Buffer) => {
    const { kilobitsPerSecond = Infinity, roundTripMs = 0, loss = 0 } = conditions;
    const bytesPerMs = kilobitsPerSecond / 8;
    const waitMs = Math.max(0, busyUntilMs - performance.now());
    if (waitMs > Math.max(BUFFER_MS, BUFFER_BYTES_MIN / bytesPerMs) || nextRandom() < loss) return;
    busyUntilMs = performance.now() + waitMs + (frame.length - ETHERNET_BYTES) / bytesPerMs;
    if (inFlight.push({ frame: Buffer.from(frame), arrivesMs: busyUntilMs + roundTripMs / 2 }) === 1) deliver();
  };
  const next = () =>
    read(from, buffer, 0, buffer.length, null, (error, length) => {
      if (error) throw error;
      const frame = buffer.subarray(0, length);
      if (isAddressResolution(frame)) writeSync(to, frame);
      else if (admit(direction, frame)) transmit(frame);
      next();
    });
  next();
}

/** A real site's router answers ARP and neighbor discovery itself, even while its uplink is down. */
function isAddressResolution(frame: Buffer): boolean {
  const type = frame.readUInt16BE(12);
  return type === ARP || (type === IPV6 && frame[20] === ICMPV6 && (frame[54] === 135 || frame[54] === 136));
}

/** Applies the firewall, and counts what passes it. */
function admit(direction: 'up' | 'down', frame: Buffer): boolean {
  const type = frame.readUInt16BE(12);
  const isMulticast = (frame[0]! & 1) === 1;
  if (conditions.isCut || isMulticast || (type !== IPV4 && type !== IPV6)) return false;
  const [protocol, at] = type === IPV4 ? [frame[23], ETHERNET_BYTES + (frame[14]! & 0xf) * 4] : [frame[20], 54];
  let name = 'other';
  if ((protocol === TCP || protocol === UDP) && frame.length >= at + 4) {
    const ports = [frame.readUInt16BE(at), frame.readUInt16BE(at + 2)];
    const [local, remote] = direction === 'up' ? ports : ports.reverse();
    if (conditions.allowedPorts?.includes(remote!) === false) return false;
    if (protocol === UDP && direction === 'up') udpFlows.add(`${local}/${remote}`);
    const isNew = protocol === TCP ? (frame[at + 13]! & (SYN | ACK)) === SYN : !udpFlows.has(`${local}/${remote}`);
    if (direction === 'down' && isNew && !conditions.isOpen) return false;
    name = `${protocol === TCP ? 'tcp' : 'udp'}/${remote}`;
  }
  const bytes = frame.length - ETHERNET_BYTES;
  traffic[`${direction}Bytes`] += bytes;
  traffic.bytesByPort[name] = (traffic.bytesByPort[name] ?? 0) + bytes;
  return true;
}

function nextRandom(): number {
  seed = (seed * 48_271) % 0x7fffffff;
  return seed / 0x7fffffff;
}
