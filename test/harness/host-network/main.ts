/** Runs one scenario of host-network.test.ts, which provides a network and mount namespace. A failure throws. */
import { readlinkSync } from 'node:fs';
import { firewallScenarios } from './firewall-scenarios.js';
import { machineScenarios } from './machine-scenarios.js';
import { shell } from './shell.js';

if (readlinkSync('/proc/self/ns/net') === readlinkSync(`/proc/${process.ppid}/ns/net`))
  throw new Error('this script changes routes and firewall rules, so it needs a network namespace of its own');
shell('ip link set lo up; mount -t tmpfs tmpfs /run');
await { ...firewallScenarios, ...machineScenarios }[process.argv[2]!]!();
process.exit();
