/** `troupe actors`: shows the shards and actors of a cluster, as reported by each host. */
import { Operator, type OperatorOptions } from './operator.js';
import { actorLines } from './actor-view.js';
import { hostLines, shardLines } from './hosts-view.js';

export interface ActorsOptions extends OperatorOptions {
  readonly output?: 'json';
  readonly shards?: boolean;
}

export function actors(options: ActorsOptions): Promise<void> {
  return asOperator(options, async (operator) => {
    const snapshot = await operator.hosts();
    if (options.output === 'json') return [JSON.stringify(snapshot, null, 2)];
    return options.shards ? shardLines(snapshot) : hostLines(snapshot);
  });
}

export function showActor(address: string, options: ActorsOptions): Promise<void> {
  return asOperator(options, async (operator) => {
    const report = await operator.actor(address);
    if (!report)
      throw new Error(
        `actor ${address} was not found on any host: use TYPE/NAMESPACE/NAME or TYPE/NAME (pods/default/web-0, deployments.apps/default/web, bidder/pool-1), or a controller's name`,
      );
    return options.output === 'json' ? [JSON.stringify(report, null, 2)] : actorLines(report);
  });
}

async function asOperator(options: OperatorOptions, lines: (operator: Operator) => Promise<string[]>): Promise<void> {
  const operator = await Operator.connect(options);
  try {
    process.stdout.write(`${(await lines(operator)).join('\n')}\n`);
  } finally {
    await operator.close();
  }
}
