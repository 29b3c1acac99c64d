/**
 * The nftables rules that forward the store port to Redis while it is leased. Pure.
 *
 * Each packet's port is rewritten to an inner one, which NAT translates to Redis's. NAT alone would not do: the kernel
 * keeps translating an established connection after the rules are flushed. Without the rewriting, its packets reach a
 * port on which nothing listens.
 *
 * The lease is renewed by datagrams that update two sets. A transaction would wait behind those of the node agent, and
 * four of them a second would make every slow reader of the ruleset start over.
 *
 * Requests to a blocked node are reset. Segments without data pass, so that a join can still test its network.
 */
import { BLOCK_MS, portLeaseTimings } from './port-lease.js';

export interface GatedPort {
  /** This machine's address. */
  readonly address: string;
  readonly storePort: number;
  readonly redisPort: number;
}

/**
 * The only byte of a datagram to the store port: on loopback for tickets, and at the peer's address for blocks. The
 * rules drop those that they have obeyed.
 */
export const gateSignals = { issueTicket: 1, redeemTicket: 2, block: 3, unblock: 4 } as const;

const TABLE = 'troupe-store';
/** Fits any path. ICMP cannot report a smaller MTU to Redis, because it quotes the rewritten port. */
const SEGMENT_BYTES_MAX = 1_220;
/** IPv4 and TCP with all options. A longer packet has data, and a shorter one with data has the flag PSH. */
const HEADER_BYTES_MAX = 120;

/** Idempotent: it creates the table before deleting it. */
export const deleteGateRules = `table ip ${TABLE}\ndelete table ip ${TABLE}\n`;

export function gateRules({ address, storePort, redisPort }: GatedPort): string {
  const { ticketMs, openMs } = portLeaseTimings;
  const innerPort = storePort + 1;
  const toStore = `ip daddr ${address} tcp dport ${storePort}`;
  const toBlocked = `tcp dport ${storePort} ip daddr @blocked`;
  const datagram = (byte: number): string => `udp dport ${storePort} udp length 9 meta skuid 0 @th,64,8 ${byte}`;
  const signal = (byte: number): string => `ip daddr 127.0.0.1 ${datagram(byte)}`;
  const translate = `ip daddr ${address} tcp dport ${innerPort} dnat to :${redisPort}`;
  const reply = `ip saddr ${address} tcp sport ${innerPort} ct direction reply tcp sport set ${storePort}`;
  return `${deleteGateRules}table ip ${TABLE} {
  set tickets { type inet_service; flags dynamic, timeout; }
  set leased { type inet_service; flags dynamic, timeout; }
  set blocked { type ipv4_addr; flags dynamic, timeout; }
  chain unblock {
    ip daddr @blocked update @blocked { ip daddr timeout 1ms }
    drop
  }
  chain gate {
    tcp dport @leased tcp dport set ${innerPort} accept
    tcp flags & rst == rst tcp dport set ${innerPort} accept
    notrack
  }
  chain remote {
    type filter hook prerouting priority -310;
    ${toStore} tcp flags & syn == syn tcp option maxseg size set ${SEGMENT_BYTES_MAX}
    ${toStore} jump gate
  }
  chain own {
    type filter hook output priority -310;
    ${toStore} jump gate
    ${signal(gateSignals.issueTicket)} update @tickets { udp sport timeout ${ticketMs}ms } drop
    ${signal(gateSignals.redeemTicket)} udp sport @tickets update @leased { udp dport timeout ${openMs}ms } drop
    ${datagram(gateSignals.block)} update @blocked { ip daddr timeout ${BLOCK_MS}ms } drop
    ${datagram(gateSignals.unblock)} jump unblock
  }
  chain requests {
    type filter hook output priority -10;
    ${toBlocked} tcp flags & psh == psh reject with tcp reset
    ${toBlocked} ip length > ${HEADER_BYTES_MAX} reject with tcp reset
  }
  chain refuse { type filter hook input priority -10; ${toStore} reject with tcp reset; }
  chain translate-remote { type nat hook prerouting priority -110; ${translate}; }
  chain translate-own { type nat hook output priority -110; ${translate}; }
  chain reply-remote { type filter hook postrouting priority 310; ${reply}; }
  chain reply-own { type filter hook input priority 310; ${reply}; }
}
`;
}
