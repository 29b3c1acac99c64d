/** Separates the flags of `troupe helm` from Helm's arguments. Pure. */

export interface HelmInvocation {
  readonly data?: string;
  readonly helm?: string;
  readonly yes?: boolean;
  readonly fetch?: boolean;
  /** Unchanged and in order. */
  readonly args: readonly string[];
}

/**
 * Troupe's flags precede Helm's first argument, so a plugin may use the same names. Only `--data` is accepted anywhere
 * before `--`, as by `troupe k`. Throws one line if a flag lacks its value.
 */
export function splitArguments(words: readonly string[]): HelmInvocation {
  const own: { data?: string; helm?: string; yes?: boolean; fetch?: boolean } = {};
  const args: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (word === '--') return { ...own, args: [...args, ...words.slice(at)] };
    const isLeading = args.length === 0;
    const [, flag, inline] = /^--(data|data-dir|helm)(?:=(.*))?$/s.exec(word) ?? [];
    if (flag !== undefined && (isLeading || flag !== 'helm')) {
      const value = inline ?? words[++at];
      if (!value) throw new Error(`--${flag} requires a path`);
      own[flag === 'helm' ? 'helm' : 'data'] = value;
    } else if (isLeading && (word === '--yes' || word === '--fetch')) own[word === '--yes' ? 'yes' : 'fetch'] = true;
    else args.push(word);
  }
  return { ...own, args };
}

/** Helm's commands that always contact the cluster, with their aliases. */
const CLUSTER_COMMANDS = /^(install|upgrade|rollback|uninstall|un|del|delete|list|ls|status|history|hist|get|test)$/;
const OWN_CONNECTION_OR_NONE = /^(-h|--help|--dry-run(=client)?|--kube(config|-apiserver)(=.*)?)$/;

/** Whether Helm would certainly fail without the kubeconfig that Troupe selects. */
export const needsKubeconfig = (args: readonly string[]): boolean =>
  CLUSTER_COMMANDS.test(args[0] ?? '') && !args.some((word) => OWN_CONNECTION_OR_NONE.test(word));
