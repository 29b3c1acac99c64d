/** Stops a container with another signal than its image's. CRI has a field for that, which older runtimes ignore. */
import { constants } from 'node:os';
import { type CriClient, isKind } from './cri-client.js';
import { tasks } from './methods.js';

/** CRI's enumeration from 1 on. The real-time signals follow in the order of their numbers. */
const CRI_SIGNALS =
  `ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM
  TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/);
const [RTMIN, RTMAX] = [34, 64];
const NUMBERS: Readonly<Record<string, number>> = {
  ...constants.signals,
  SIGCLD: constants.signals.SIGCHLD,
  SIGRTMIN: RTMIN,
  SIGRTMAX: RTMAX,
};

/** Returns the number of a signal such as `SIGINT`, `int`, `2` or `RTMIN+3`, or undefined if there is none. */
export function signalNumberOf(text: string | undefined): number | undefined {
  const [, name, offset = '0'] = /^(?:SIG)?(\w+)([+-]\d+)?$/.exec(text?.toUpperCase() ?? '') ?? [];
  return (NUMBERS[`SIG${name}`] ?? Number(name)) + Number(offset) || undefined;
}

/** Returns the value of CRI's enumeration, which lacks the signals 32 and 33. */
export function criSignalOf(text: string | undefined): number | undefined {
  const signal = signalNumberOf(text);
  if (signal === undefined) return undefined;
  if (signal >= RTMIN) return CRI_SIGNALS.length + 1 + signal - RTMIN;
  return CRI_SIGNALS.findIndex((name) => NUMBERS[`SIG${name}`] === signal) + 1 || undefined;
}

/**
 * Signals a container through containerd's own API, and waits at most `graceMs` for its exit. Returns false if the signal
 * was not sent, as to a container that is not running. Throws RuntimeError.
 */
export async function signalAndWait(client: CriClient, id: string, signal: number, graceMs: number): Promise<boolean> {
  const isSent = (await client.call(tasks.kill, { id, signal }).catch(rethrowOutage)) !== undefined;
  if (isSent) await client.call(tasks.wait, { id }, { deadlineMs: graceMs }).catch(rethrowOutage);
  return isSent;
}

function rethrowOutage(error: Error): undefined {
  if (isKind(error, 'unavailable')) throw error;
}
