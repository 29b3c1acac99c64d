/** The port through which traces read the API. The CLI and the dashboard implement it. */

export type ReadQuery = Readonly<Record<string, string | undefined>>;

export interface ApiReader {
  get<T>(path: string, query?: ReadQuery): Promise<T>;
  /** The HTTP status of an error that `get` threw, if the server responded. */
  codeOf(error: unknown): number | undefined;
}

export const FORBIDDEN = 403;
export const NOT_FOUND = 404;

/** Turns errors with one of the status codes into undefined. */
export async function ignoreCodes<T>(
  reader: Pick<ApiReader, 'codeOf'>,
  codes: readonly number[],
  response: Promise<T>,
): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (codes.includes(reader.codeOf(error) ?? 0)) return undefined;
    throw error;
  }
}
