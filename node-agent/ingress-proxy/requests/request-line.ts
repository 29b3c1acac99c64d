/** A line of the access log: the combined log format, followed by proxy-specific fields. */

/** HAProxy's log format after the client's address. It writes control characters and quotes as `#XX`. */
export const REQUEST_LINE = '- - [%trg] %{+Q}r %ST %B %{+Q}hrl %Ta %[var(txn.hit),field(1,|)] %s %ts';
/** In the order in which `%hrl` prints them. */
export const LOGGED_HEADERS = ['Referer', 'User-Agent'];

export interface SeenRequest {
  /** The id of the matching rule, or `-`. */
  readonly rule: string;
  readonly method: string;
  readonly status: string;
  readonly bytes: number;
  readonly seconds: number;
  /** The endpoint that was tried last. Undefined if the proxy answered without one. */
  readonly server: string | undefined;
  /** HAProxy's termination state, such as `SC`. It is `--` for a complete response. */
  readonly termination: string;
}

const parts = /^\S+ - - \[[^\]]*\] "([A-Z]*)(?:[^"A-Z][^"]*)?" (\d+) (\d+) .* (-?\d+) (\S+) (\S+) (\S+)$/;
const NO_SERVER = '<NOSRV>';

/** Returns undefined for a line that is not a complete request. */
export function readRequest(line: string): SeenRequest | undefined {
  const [, method = '', status = '', bytes, ms, rule = '', name, termination = ''] = parts.exec(line) ?? [];
  if (!method) return undefined;
  const server = name === NO_SERVER ? undefined : name;
  return { rule, method, status, bytes: Number(bytes), seconds: Math.max(0, Number(ms)) / 1_000, server, termination };
}
