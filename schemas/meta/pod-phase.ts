/** The terminal phases of a pod. */

/** Whether the phase is final. A pod in it holds no resources, and its containers are never restarted. */
export function isTerminalPhase(phase: string | undefined): boolean {
  return phase === 'Succeeded' || phase === 'Failed';
}
