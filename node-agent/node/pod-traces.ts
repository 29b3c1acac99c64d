/**
 * Continues the traces of pods that arrive with a trace context, until their containers have started. The steps are
 * timed by the Events that the agent records for them. Loaded with the first such pod.
 */
import type { Clock, Timer } from '../../runtime/process/clock.js';
import type { Random } from '../../runtime/process/random.js';
import {
  parseTraceParent,
  type SpanContext,
  type SpanRecord,
  type TraceParents,
} from '../../schemas/messages/traces.js';
import { keyOf, type Pod } from '../../schemas/meta/object.js';
import type { UpLink } from './up-link.js';

/** A pod that has not started by then ends its span with an error. */
const START_WITHIN_MS = 300_000;
const PODS_MAX = 256;
/** Bounds the spans of a pod that fails again and again. */
const STEPS_MAX = 64;
const QUEUE_MAX = 1_024;
const GATHER_MS = 1_000;

/** The step that each Event ends. It began with the pod's previous Event. */
const stepNames: Readonly<Record<string, string>> = {
  Pulling: 'prepare',
  Pulled: 'get image',
  Created: 'create container',
  Started: 'start container',
};

export interface PodTraceEvent {
  readonly uid: string;
  readonly isWarning: boolean;
  readonly reason: string;
  readonly container: string | undefined;
  readonly atMs: number;
}

interface StartingPod {
  readonly span: Omit<SpanRecord, 'endMs'>;
  /** The containers that have not started. */
  readonly waiting: Set<string>;
  /** When each container's last step ended. */
  readonly stepEndsMs: Map<string | undefined, number>;
  readonly timeout: Timer;
  lastStartedMs: number;
  steps: number;
}

export class PodTraces {
  /** By UID. */
  readonly #pods = new Map<string, StartingPod>();
  readonly #queue: SpanRecord[] = [];
  #timer: Timer | undefined;

  constructor(
    private readonly deps: { readonly link: Pick<UpLink, 'ask'>; readonly clock: Clock; readonly random: Random },
  ) {}

  /** `pods` are new to this agent, and arrived at `atMs`. */
  begin(pods: readonly Pod[], traceParents: TraceParents, atMs: number): void {
    for (const { metadata, spec, status } of pods) {
      const { namespace, name, uid } = metadata;
      const parent = parseTraceParent(traceParents[`pods/${keyOf(namespace, name)}`]);
      if (!parent || status?.phase !== 'Pending' || this.#pods.has(uid) || this.#pods.size >= PODS_MAX) continue;
      const attributes = { 'k8s.namespace.name': namespace ?? '', 'k8s.pod.name': name, 'k8s.pod.uid': uid };
      const { clock } = this.deps;
      this.#pods.set(uid, {
        span: { ...this.#childOf(parent), name: 'start pod', startMs: atMs, attributes },
        waiting: new Set(spec.containers.map((container) => container.name)),
        stepEndsMs: new Map(),
        timeout: clock.after(START_WITHIN_MS, () =>
          this.#end(uid, clock.now(), 'the containers did not start within 5 minutes'),
        ),
        lastStartedMs: atMs,
        steps: 0,
      });
    }
  }

  record({ uid, isWarning, reason, container, atMs }: PodTraceEvent): void {
    const pod = this.#pods.get(uid);
    const name = isWarning ? 'failed step' : stepNames[reason];
    if (!pod || name === undefined) return;
    const startMs = pod.stepEndsMs.get(container) ?? pod.lastStartedMs;
    const attributes = { ...pod.span.attributes, ...(container && { 'k8s.container.name': container }) };
    const error = isWarning ? reason : undefined;
    if (pod.steps++ < STEPS_MAX)
      this.#add({ ...this.#childOf(pod.span), name, startMs, endMs: atMs, attributes, error });
    pod.stepEndsMs.set(container, atMs);
    if (reason !== 'Started') return;
    if (!pod.waiting.delete(container ?? '')) pod.lastStartedMs = atMs; // The next containers waited for this init container.
    if (pod.waiting.size === 0) this.#end(uid, atMs, undefined);
  }

  stop(): void {
    this.#timer?.cancel();
    for (const { timeout } of this.#pods.values()) timeout.cancel();
    this.#pods.clear();
  }

  #end(uid: string, endMs: number, error: string | undefined): void {
    const { span, timeout } = this.#pods.get(uid)!;
    this.#pods.delete(uid);
    timeout.cancel();
    this.#add({ ...span, endMs, error });
  }

  #childOf({ traceId, spanId: parentId }: SpanContext): SpanContext & { parentId: string } {
    return { traceId, parentId, spanId: Buffer.from(this.deps.random.bytes(8)).toString('hex') };
  }

  #add(span: SpanRecord): void {
    if (this.#queue.length < QUEUE_MAX) this.#queue.push(span);
    this.#timer ??= this.deps.clock.after(GATHER_MS, () => {
      this.#timer = undefined;
      this.deps.link.ask('spans', { spans: this.#queue.splice(0) }).catch(() => undefined); // Spans may be lost.
    });
  }
}
