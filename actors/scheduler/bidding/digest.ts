/** Summarizes a pool's capacity, so that the auctioneer can query the most promising pools first. */
import type { PoolDigest } from '../../../schemas/messages/auction.js';
import type { Ledger } from './ledger.js';

export function digestOf({ nodes }: Ledger): PoolDigest {
  const digest: PoolDigest & { cpuMillis: number; memoryBytes: number } = {
    cpuMillis: 0,
    memoryBytes: 0,
    usedCpuMillis: 0,
    usedMemoryBytes: 0,
    freeCpuMillisMost: 0,
    freeMemoryBytesMost: 0,
  };
  for (const { facts, use } of nodes) {
    digest.cpuMillis += facts.cpuMillis;
    digest.memoryBytes += facts.memoryBytes;
    digest.usedCpuMillis += use.scoredCpuMillis;
    digest.usedMemoryBytes += use.scoredMemoryBytes;
    digest.freeCpuMillisMost = Math.max(digest.freeCpuMillisMost, facts.cpuMillis - use.cpuMillis);
    digest.freeMemoryBytesMost = Math.max(digest.freeMemoryBytesMost, facts.memoryBytes - use.memoryBytes);
  }
  return digest;
}
