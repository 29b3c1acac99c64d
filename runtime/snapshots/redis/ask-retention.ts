/**
 * Decides when the IDs of committed asks expire. Redis has only a wall clock. A forward step of it would expire the hosts'
 * leases and the IDs at once, so the retries that follow would be applied twice. An ID therefore expires only
 * when this process's clock agrees, and the process ignores its own forward step for one retention period.
 */
import type { Clock } from '../../process/clock.js';

const STEP_MIN_MS = 1_000;
/** Bounds the IDs that are kept for a host whose clock is behind. */
const EXTENSION_MAX_MS = 600_000;

/** Takes Redis' time and `toScriptArgument`, and returns the stream ID of the oldest record to keep. */
export const ASKS_SINCE_FUNCTION = `
local function asksSince(at, retention)
  local age, own = string.match(retention, '(%S+) (%S+)')
  return string.format('%.0f', math.max(at - ${EXTENSION_MAX_MS}, math.min(at, tonumber(own))) - tonumber(age))
end
`;

export class AskRetention {
  /** The wall clock minus the monotonic one, without a recent step. */
  #offsetMs: number;
  #steppedAtMs: number | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'now' | 'monotonic'>,
    private readonly ageMs: number,
  ) {
    this.#offsetMs = clock.now() - clock.monotonic();
  }

  /** Returns the retention and this process's time, in ms, separated by a space. */
  toScriptArgument(): string {
    const monotonicMs = this.clock.monotonic();
    const offsetMs = this.clock.now() - monotonicMs;
    if (offsetMs - this.#offsetMs > STEP_MIN_MS) this.#steppedAtMs ??= monotonicMs;
    if (this.#steppedAtMs === undefined || monotonicMs - this.#steppedAtMs > this.ageMs) {
      this.#offsetMs = offsetMs;
      this.#steppedAtMs = undefined;
    }
    return `${this.ageMs} ${Math.round(monotonicMs + this.#offsetMs)}`;
  }
}
