/** Ends a streamed query when its user loses a permission that it was started with. */
import type { AccessAttributes } from '../access/authorizer.js';
import type { ApiResponse, ResponseSink } from '../api-request.js';
import type { QueryCall } from './query-call.js';

const RECHECK_MS = 2_000;

/** Records a permission on which the response depends. */
export function recordGrant({ grants }: QueryCall, attributes: AccessAttributes): void {
  grants?.set(JSON.stringify({ ...attributes, user: undefined }), attributes);
}

export async function runWithRecheck(
  handler: (call: QueryCall) => Promise<ApiResponse>,
  call: QueryCall,
): Promise<ApiResponse> {
  const { clock, authorizer } = call.deps;
  const grants = new Map<string, AccessAttributes>();
  const response = await handler({ ...call, grants });
  if (!response.run || grants.size === 0) return response;

  const areGranted = async (): Promise<boolean> => {
    for (const attributes of grants.values()) if (!(await authorizer.authorize(attributes)).allowed) return false;
    return true;
  };
  const run = (sink: ResponseSink, onBegun?: () => void): void => {
    let isClosed = false;
    const recheck = async (): Promise<void> => {
      if (!(await areGranted().catch(() => false))) sink.abort();
      else if (!isClosed) timer = clock.after(RECHECK_MS, () => void recheck());
    };
    let timer = clock.after(RECHECK_MS, () => void recheck());
    sink.onClose(() => {
      isClosed = true;
      timer.cancel();
    });
    response.run(sink, onBegun);
  };
  return { ...response, run };
}
