/** A service's `deploy` section, and the other keys that request devices and limit block I/O. */
import { childOf, reject, treeOf } from '../text/tree.js';
import { fields, labels, listOf, texts, uniqueTexts, withDefaults } from './collections.js';
import {
  anyCount,
  bytes,
  bytesAsText,
  count,
  decimal,
  deviceCount,
  duration,
  integer,
  oneOf,
  text,
} from './scalars.js';
import { optional, refined, type Shape, withShortSyntax } from './shape.js';

function deviceRequest(required: readonly string[]): Shape {
  const shape = fields(
    { capabilities: uniqueTexts, count: deviceCount, device_ids: uniqueTexts, driver: text, options: labels },
    { required },
  );
  return {
    ...shape,
    finish(tree, reporter) {
      const [hasCount, hasIds] = [childOf(tree, 'count'), childOf(tree, 'device_ids')];
      if (hasCount && hasIds) reject(hasCount, 'cannot be combined with "device_ids"');
      const finished = shape.finish(tree, reporter)!;
      return hasCount || hasIds ? finished : withDefaults(finished, { count: -1 });
    },
  };
}

export const gpus = withShortSyntax(listOf(deviceRequest([])), (tree) =>
  tree.value === 'all' ? treeOf([{ count: 'all' }], tree.at) : tree,
);

const updateConfig = fields({
  parallelism: anyCount,
  delay: refined(duration, (tree) => (tree.value === '0s' ? undefined : tree)),
  failure_action: text,
  monitor: refined(duration, (tree) => (tree.value === '0s' ? undefined : tree)),
  max_failure_ratio: decimal,
  order: oneOf('start-first', 'stop-first'),
});

const resources = fields({
  limits: fields({ cpus: decimal, memory: bytesAsText, pids: integer }),
  reservations: fields({
    cpus: decimal,
    memory: bytesAsText,
    generic_resources: listOf(fields({ discrete_resource_spec: fields({ kind: text, value: integer }) })),
    devices: listOf(deviceRequest(['capabilities'])),
  }),
});

export const deploy = optional(
  fields({
    mode: text,
    endpoint_mode: text,
    replicas: anyCount,
    labels,
    rollback_config: updateConfig,
    update_config: updateConfig,
    resources,
    restart_policy: fields({ condition: text, delay: duration, max_attempts: anyCount, window: duration }),
    placement: fields({
      constraints: texts,
      preferences: listOf(fields({ spread: text })),
      max_replicas_per_node: count,
    }),
  }),
);

const rates = listOf(fields({ path: text, rate: bytes }));

export const blockIo = fields({
  device_read_bps: rates,
  device_read_iops: rates,
  device_write_bps: rates,
  device_write_iops: rates,
  weight: count,
  weight_device: listOf(fields({ path: text, weight: count })),
});
