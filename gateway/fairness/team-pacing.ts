/**
 * Keeps one team's expensive requests from running back to back. Seats cannot: a request that computes holds the only
 * thread, however many seats are free. A paced team starts one request per event loop turn, and pauses after a long one.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { SeatDecision } from './fair-seats.js';

/** A larger body is always paced, because it can have thousands of values. */
const SMALL_BODY_BYTES = 16 * 1024;
/** A request that takes more CPU time is expensive. An ordinary one takes less than a millisecond. */
const CHEAP_MS = 20;
/** The pause leaves time for others' requests, which take several turns, and for the controllers' work that follows. */
const PAUSE_FACTOR = 3;
const PAUSE_MAX_MS = 2_000;
/** How long small requests are still paced after a pause. */
const PACED_MS = 1_000;
/** Nobody pauses if only one team has sent requests for this long. */
const ALONE_MS = 60_000;
/** The limit for a team's waiting bodies. Each counts as at least a small one. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;
/** As long as a request may wait for seats. */
const WAIT_MAX_MS = 15_000;

interface PacedRequest {
  readonly bodyBytes: number;
  /** Called once for a request that had to wait. */
  onDecided(rejection: 'time-out' | undefined): void;
}

interface Team {
  readonly waiting: { readonly request: PacedRequest; readonly sinceMs: number }[];
  waitingBytes: number;
  pacedUntilMs: number;
  /** The team has started a paced request in this turn, or pauses. */
  isHeld: boolean;
}

const ACCOUNT_PREFIX = 'system:serviceaccount:';
const weightOf = ({ bodyBytes }: PacedRequest): number => Math.max(bodyBytes, SMALL_BODY_BYTES);

/** A namespace's service accounts are one team, since `edit` can create any number. The cluster's components are none. */
export function teamOf(user: string): string | undefined {
  if (!user.startsWith('system:')) return user;
  const isOfTeam = user.startsWith(ACCOUNT_PREFIX) && !user.startsWith('kube-system:', ACCOUNT_PREFIX.length);
  return isOfTeam ? user.slice(0, user.lastIndexOf(':')) : undefined;
}

export class TeamPacing {
  /** Only the teams that are paced. */
  readonly #teams = new Map<string, Team>();
  /** The teams of the unpaced requests that are being measured, one entry for each request. */
  #batch: string[] = [];
  #lastTeam: string | undefined;
  #sharedUntilMs = 0;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic' | 'after'>,
    private readonly turn: Turn,
  ) {}

  enter(name: string | undefined, request: PacedRequest): SeatDecision {
    if (name === undefined) return 'go';
    const nowMs = this.clock.monotonic();
    if (name !== (this.#lastTeam ?? name)) this.#sharedUntilMs = nowMs + ALONE_MS;
    this.#lastTeam = name;
    if (request.bodyBytes > SMALL_BODY_BYTES || nowMs < (this.#teams.get(name)?.pacedUntilMs ?? 0)) {
      const team = this.#team(name, nowMs);
      if (team.isHeld) return this.#wait(team, request);
      this.#start(team);
    } else if (this.#batch.push(name) === 1) this.#measure((cpuMs) => this.#endBatch(cpuMs));
    return 'go';
  }

  #measure(done: (cpuMs: number) => void): void {
    if (this.turn.measure) this.turn.measure(done);
    else done(0);
  }

  /** Requests that start together cannot be told apart. Their teams' next ones run alone, which shows the cause. */
  #endBatch(cpuMs: number): void {
    const names = this.#batch;
    this.#batch = [];
    if (cpuMs <= CHEAP_MS * names.length) return;
    const nowMs = this.clock.monotonic();
    for (const name of names) this.#team(name, nowMs).pacedUntilMs = nowMs + PACED_MS;
  }

  #team(name: string, nowMs: number): Team {
    for (const [other, team] of this.#teams) if (!team.isHeld && team.pacedUntilMs <= nowMs) this.#teams.delete(other);
    if (!this.#teams.has(name)) this.#teams.set(name, { waiting: [], waitingBytes: 0, pacedUntilMs: 0, isHeld: false });
    return this.#teams.get(name)!;
  }

  #wait(team: Team, request: PacedRequest): SeatDecision {
    if (team.waitingBytes + weightOf(request) > WAITING_BYTES_MAX) return 'refuse';
    team.waitingBytes += weightOf(request);
    team.waiting.push({ request, sinceMs: this.clock.monotonic() });
    return 'wait';
  }

  #start(team: Team): void {
    team.isHeld = true;
    const startedMs = this.clock.monotonic();
    this.#measure((cpuMs) =>
      this.turn.afterThisTurn(() => (cpuMs > CHEAP_MS ? this.#pause(team, startedMs) : this.#startNext(team))),
    );
  }

  #pause(team: Team, startedMs: number): void {
    const nowMs = this.clock.monotonic();
    const pauseMs = nowMs < this.#sharedUntilMs ? Math.min(PAUSE_FACTOR * (nowMs - startedMs), PAUSE_MAX_MS) : 0;
    team.pacedUntilMs = nowMs + pauseMs + PACED_MS;
    this.clock.after(pauseMs, () => this.#startNext(team));
  }

  #startNext(team: Team): void {
    team.isHeld = false;
    while (!team.isHeld && team.waiting.length > 0) {
      const { request, sinceMs } = team.waiting.shift()!;
      team.waitingBytes -= weightOf(request);
      const isOverdue = this.clock.monotonic() - sinceMs > WAIT_MAX_MS;
      if (!isOverdue) this.#start(team);
      request.onDecided(isOverdue ? 'time-out' : undefined);
    }
  }
}
