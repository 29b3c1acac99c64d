/** Decides whether a command's first argument names a stack, as in Swarm, or a service, as in Compose. Pure. */

export interface ArgumentFacts {
  /** The command's name, or the alias that was typed. */
  readonly command: string;
  /** The first one is the name of a service in the local project. */
  readonly words: readonly string[];
  readonly project: string;
  readonly isProjectDeployed: boolean;
  /** The services of the deployed stack that the first word names. Empty if there is none. */
  readonly namesakeServices: readonly string[];
}

/** These have always taken a stack's name, so a service that is named like its own stack does not change them. */
const TAKE_STACKS = ['deploy', 'up', 'ps', 'logs', 'exec', 'rm', 'down'];

export function readFirstArgument(facts: ArgumentFacts): 'stack' | 'service' | 'ambiguous' {
  const { command, words, project, isProjectDeployed, namesakeServices } = facts;
  const [first, second] = words;
  const exists = namesakeServices.length > 0;
  if ((command === 'deploy' || command === 'up') && second === undefined) {
    if (first === project) return 'stack';
    if (!exists && !isProjectDeployed) return command === 'deploy' ? 'stack' : 'ambiguous';
  }
  // A removed stack has no services, but may still have volumes.
  if (command === 'rm' || command === 'down') {
    if (first === project || !isProjectDeployed) return 'stack';
  }
  const wordsMin = command === 'exec' ? 3 : 1;
  if (!exists || words.length < wordsMin || (second !== undefined && !namesakeServices.includes(second)))
    return 'service';
  if (first !== project) return isProjectDeployed ? 'ambiguous' : 'stack';
  const isReleased = TAKE_STACKS.includes(command) && (second === undefined || ['logs', 'exec'].includes(command));
  return isReleased || second === first || namesakeServices.length === 1 ? 'stack' : 'ambiguous';
}
