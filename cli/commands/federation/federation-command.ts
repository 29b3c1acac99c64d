/** Defines `troupe federation`. */
import { type Command, InvalidArgumentError } from 'commander';
import { isMemberName, MEMBER_NAME_LENGTH_MAX } from '../../../schemas/federation/cluster-profile.js';
import { examples } from '../../../server/process/command-line.js';
import { withCluster } from '../../flags/cluster-flags.js';
import { parseJsonFormat } from '../../flags/shared-flags.js';

/** As for the tokens of machines. */
const HOURS_MAX = 24 * 7;

const collect = (text: string, before: readonly string[] = []) => [...before, text];

function parseName(text: string): string {
  if (isMemberName(text)) return text;
  throw new InvalidArgumentError(`Use at most ${MEMBER_NAME_LENGTH_MAX} lowercase letters, digits and inner dashes.`);
}

function parseHours(text: string): number {
  if (/^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= HOURS_MAX) return Number(text);
  throw new InvalidArgumentError(`Must be an integer from 1 to ${HOURS_MAX}.`);
}

export function addFederation(program: Command): void {
  const federation = program
    .command('federation')
    .helpCommand(false)
    .description('Manage many clusters as one, from a hub')
    .addHelpText(
      'after',
      examples('federation', ['demo', 'token --name eu --label region=eu', 'join TOKEN', 'status']),
    );
  withCluster(federation.command('token'))
    .description('On the hub: print the command with which one cluster joins')
    .option('--name <name>', "The member's name (default: the member chooses)", parseName)
    .option('--label <key=value>', 'A label of the member, which Placements select; repeatable', collect)
    .option(
      '--address <host:port>',
      "The hub's API as members reach it; repeatable (default: as in the kubeconfig)",
      collect,
    )
    .option('--hours <count>', 'How long the token is valid', parseHours, 24)
    .option('--replace', 'Give the existing member of this name a new key, and keep its labels and Works')
    .addHelpText(
      'after',
      examples('federation token', ['--name eu --label region=eu', '--address hub.example.com:6443']),
    )
    .action(async (options) => (await import('./token.js')).printToken(options));
  withCluster(federation.command('join'))
    .description('On a member: join the federation. The member can be any Kubernetes cluster')
    .argument('<token>', 'From `troupe federation token`')
    .option('--name <name>', "The member's name, unless the token has one", parseName)
    .option(
      '--cluster-role <name>',
      "The ClusterRole of the agent and of the hub's administrators (default: cluster-admin)",
    )
    .option('--no-cluster-role', 'Bind no such role; you grant the permissions yourself')
    .option('--image <image>', 'Run the agent as a Deployment of this image of Troupe')
    .option('--external-agent', 'You run `troupe federation agent` yourself (default if the member is not Troupe)')
    .option('--services', 'Export and import multi-cluster Services (default for a new member)')
    .option('--no-services', 'Leave ServiceExports to another implementation, such as Cilium or Submariner')
    .addHelpText('after', examples('federation join', ['TOKEN', 'TOKEN --context eu --image IMAGE']))
    .action(async (token, options) => (await import('./join.js')).joinFederation(token, options));
  withCluster(federation.command('status'))
    .description('Show the members, their problems and the rollouts; exits with 1 if there are problems')
    .option('-o, --output <format>', 'Output format: json', parseJsonFormat)
    .addHelpText('after', examples('federation status', ['', '-o json']))
    .action(async (options) => (await import('./status.js')).showStatus(options));
  withCluster(federation.command('leave'))
    .description('On a member: leave the federation. Its workloads keep running')
    .addHelpText('after', examples('federation leave', ['']))
    .action(async (options) => (await import('./leave.js')).leaveFederation(options));
  withCluster(federation.command('remove'))
    .description("On the hub: revoke a member's key and forget it. Its workloads keep running")
    .argument('<name>', 'A member', parseName)
    .addHelpText('after', examples('federation remove', ['eu']))
    .action(async (name, options) => (await import('./members.js')).removeMember(name, options));
  withCluster(federation.command('resume'))
    .description('On a restored hub: let it overwrite the newer objects that a member runs')
    .argument('<name>', 'A member that `status` shows as Held', parseName)
    .addHelpText('after', examples('federation resume', ['eu']))
    .action(async (name, options) => (await import('./members.js')).resumeMember(name, options));
  withCluster(federation.command('agent'))
    .description("Run a member's agent in the foreground. In a pod, it uses the pod's service account")
    .addHelpText('after', examples('federation agent', ['--kubeconfig eu.kubeconfig']))
    .action(async (options) => (await import('./agent.js')).runAgentProcess(options));
  federation
    .command('demo')
    .description('Run a hub and three members with simulated nodes on this machine, until Ctrl-C')
    .addHelpText('after', examples('federation demo', ['']))
    .action(async () => (await import('./demo.js')).runDemo());
}
