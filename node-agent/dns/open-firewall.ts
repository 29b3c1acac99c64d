/**
 * Opens the DNS port for pods if the host firewall drops unknown traffic, as ufw does. Pods could otherwise resolve no
 * names at all, not even external ones. Nothing is changed if the firewall filters nothing.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { runExecutable } from '../network/executables.js';

/** Rechecked periodically, because a firewall may be enabled or reloaded at any time. */
const CHECK_MS = 60_000;
const CHAIN = 'INPUT';

const ruleFor = (address: string, protocol: string): string =>
  `-d ${address}/32 -p ${protocol} -m ${protocol} --dport 53 -j ACCEPT`;

const rulesFor = (address: string): readonly string[] => ['udp', 'tcp'].map((protocol) => ruleFor(address, protocol));

/** `listed` is the output of `iptables -S INPUT`. Pure. */
export function missingRules(listed: string, address: string): readonly string[] {
  const lines = listed.trim().split('\n');
  if (lines.every((line) => line === `-P ${CHAIN} ACCEPT`)) return [];
  return rulesFor(address).filter((rule) => !lines.includes(`-A ${CHAIN} ${rule}`));
}

export class OpenFirewall {
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(
    private readonly address: string,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** Never rejects: a machine without iptables has no iptables rules. */
  async start(): Promise<void> {
    try {
      for (const rule of missingRules(await runExecutable('iptables', ['-w', '-S', CHAIN]), this.address))
        await runExecutable('iptables', ['-w', '-I', CHAIN, ...rule.split(' ')]);
    } catch (error) {
      this.logger.debug({ error: (error as Error).message }, 'failed to check the firewall rules for DNS');
    }
    if (!this.#isStopped) this.#timer = this.clock.after(CHECK_MS, () => void this.start());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await closeFirewall(this.address);
  }
}

/** Idempotent. */
export async function closeFirewall(address: string): Promise<void> {
  for (const rule of rulesFor(address))
    await runExecutable('iptables', ['-w', '-D', CHAIN, ...rule.split(' ')]).catch(() => undefined);
}
