/** The namespaces that the user can work in. */
import { USER_NAMESPACES_PATH, type UserNamespaces } from '../../schemas/windows/user-namespaces.js';
import { type Live, reload } from './live.js';
import { useStream } from './use-stream.js';

export const PERMISSION_KEY = 'permission ';

let rulesDigest: string | undefined;

/** When the user's rules change, permissions are checked again, and so is everything that was forbidden. */
function receive(_: UserNamespaces | undefined, line: UserNamespaces): UserNamespaces {
  const hasChanged = rulesDigest !== undefined && rulesDigest !== line.rulesDigest;
  ({ rulesDigest } = line);
  if (hasChanged)
    queueMicrotask(() => reload((key, { error }) => key.startsWith(PERMISSION_KEY) || error?.code === 403));
  return line;
}

export function useUserNamespaces(): Live<UserNamespaces> {
  return useStream(`${USER_NAMESPACES_PATH}?watch=true`, receive);
}

/** Whether any of the namespaces, or of all if none is given, runs its pods in members. Windows lack those pods. */
export function useHasMemberPods(namespaces: readonly string[]): boolean {
  const federated = useUserNamespaces().data?.federated ?? [];
  return federated.some((name) => namespaces.length === 0 || namespaces.includes(name));
}
