/** Cuts the node's container off from the engine's bridge, except for some other nodes. */
import { runExecutable } from '../../../node-agent/network/executables.js';
import type { Isolation } from '../../../server/node/container/messages.js';

const TABLE = 'inet troupe-cut-off';
export const UPLINK = 'eth0';

/** Returns a script that replaces the rules atomically. It matches neighbors, because pods' addresses cross the link too. */
export function isolationScript(isolation: Isolation): string {
  const removal = `table ${TABLE}\ndelete table ${TABLE}\n`;
  if (isolation === undefined) return removal;
  const incoming = isolation.map(({ mac }) => `ether saddr ${mac} accept\n`).join('');
  const outgoing = isolation.map(({ ip }) => `meta nfproto ipv4 rt ip nexthop ${ip} accept\n`).join('');
  return `${removal}table ${TABLE} {
chain incoming {
type filter hook prerouting priority -500
iifname != "${UPLINK}" accept
${incoming}drop
}
chain outgoing {
type filter hook postrouting priority 500
oifname != "${UPLINK}" accept
${outgoing}drop
}
}
`;
}

export class IsolationRules {
  /** Undefined at first, because an earlier agent may have left rules. */
  #applied: string | undefined;
  #last: Promise<unknown> = Promise.resolve();

  /** Runs nft only if the rules change. Calls take effect in their order. */
  apply(isolation: Isolation): Promise<void> {
    const applying = this.#last.then(() => this.#load(isolationScript(isolation)));
    this.#last = applying.catch(() => {});
    return applying;
  }

  async #load(script: string): Promise<void> {
    if (script === this.#applied) return;
    await runExecutable('nft', ['-f', '-'], script);
    this.#applied = script;
  }
}
