/** Asks the pods of one node directly, while its agent cannot say how they are. */
import type { PodAnswer, TcpProbes } from './site-network.js';

/** A pod that has answered counts as gone after this many rounds without an answer. One may be a lost packet. */
const UNANSWERED_MAX = 3;
/** More than a node's usual number of pods. */
const PODS_MAX = 256;
/** A Service may list ports on which a pod does not listen. */
const PORTS_MAX = 4;

/** A pod that is an endpoint of a Service. */
export interface ServingPod {
  readonly address: string;
  readonly tcpPorts: readonly number[];
  readonly isReady: boolean;
}

/** `fail`: none answers, and NetworkPolicies are not the reason. */
export type PodsState = 'answer' | 'fail' | 'unknown';

interface Result {
  readonly answer: PodAnswer;
  readonly unanswered: number;
}

/** The best answer of a pod's ports counts. */
const BEST_FIRST: readonly PodAnswer[] = ['answers', 'hangs', 'silent', 'refuses'];

export class PodProbes {
  /** By address. */
  #results = new Map<string, Result>();

  constructor(
    private readonly probes: Pick<TcpProbes, 'probePod'> | undefined,
    private readonly pods: () => readonly ServingPod[],
  ) {}

  /** The addresses of the pods that gave this answer. */
  withAnswer(wanted: PodAnswer): string[] {
    return [...this.#results].flatMap(([address, { answer }]) => (answer === wanted ? address : []));
  }

  /** False if no pod has been probed. */
  get allAnswer(): boolean {
    return this.#results.size > 0 && this.withAnswer('answers').length === this.#results.size;
  }

  /** A server need not react to the probe, so a pod that hangs has failed only if its agent hangs too. */
  judge(isAgentHung: boolean): PodsState {
    const answers = Array.from(this.#results.values(), ({ answer }) => answer);
    if (answers.includes('answers')) return 'answer';
    if (answers.includes('hangs')) return isAgentHung ? 'fail' : 'unknown';
    return answers.includes('refuses') ? 'fail' : 'unknown';
  }

  /** Probes the pods that are ready, or were since the last `reset`. Do not call it concurrently. Never rejects. */
  async probe(): Promise<void> {
    const { probes } = this;
    if (!probes) return;
    const before = this.#results;
    const pods = this.pods().filter(({ address, isReady }) => isReady || before.has(address));
    const probeOne = async ({ address, tcpPorts }: ServingPod): Promise<[string, Result]> => {
      const answers = await Promise.all(tcpPorts.slice(0, PORTS_MAX).map((port) => probes.probePod({ address, port })));
      const best = BEST_FIRST.find((answer) => answers.includes(answer)) ?? 'silent';
      return [address, nextResult(before.get(address), best)];
    };
    const results = await Promise.all(pods.slice(0, PODS_MAX).map(probeOne));
    if (this.#results === before) this.#results = new Map(results);
  }

  /** Call when the agent speaks for its pods again. Also discards the results of a round in progress. */
  reset(): void {
    this.#results = new Map();
  }
}

function nextResult(before: Result | undefined, answer: PodAnswer): Result {
  const isConclusive = answer === 'answers' || answer === 'refuses';
  if (isConclusive || !before) return { answer, unanswered: 0 };
  if (before.answer !== 'answers') return before;
  const unanswered = before.unanswered + 1;
  return { answer: unanswered < UNANSWERED_MAX ? 'answers' : 'refuses', unanswered };
}
