/** A line of the edge's access log: the combined format of web servers, and behind it what only a proxy knows. Pure. */

/** HAProxy's log format after the client's address. It writes control characters and quotes as `#XX`. */
export const REQUEST_LINE = '- - [%trg] %{+Q}r %ST %B %{+Q}hrl %Ta %[var(txn.hit),field(1,|)] %s %ts';
/** As `%hrl` has them. */
export const LOGGED_HEADERS = ['Referer', 'User-Agent'];

export interface SeenRequest {
  /** The id of the rule that took it; `-` where none did. */
  readonly rule: string;
  readonly method: string;
  readonly status: string;
  readonly bytes: number;
  readonly seconds: number;
}

const parts = /^\S+ - - \[[^\]]*\] "([A-Z]*)[^"]*" (\d+) (\d+) .* (-?\d+) (\S+) \S+ \S+$/;

/** Undefined for what was no request, such as half a one. */
export function readRequest(line: string): SeenRequest | undefined {
  const [, method = '', status = '', bytes, ms, rule = ''] = parts.exec(line) ?? [];
  if (!method) return undefined;
  return { rule, method, status, bytes: Number(bytes), seconds: Math.max(0, Number(ms)) / 1_000 };
}
