/** The keys of a service, after the JSON schema of the Compose specification. */
import { childOf, entriesOf, itemsOf, quote, reject, textOf, type Tree, treeOf } from '../text/tree.js';
import { build, develop, hook, preStartHook } from './build.js';
import {
  fields,
  labels,
  listOf,
  mapOf,
  namedMapOf,
  orList,
  orOnly,
  orSingle,
  pairs,
  texts,
  textSet,
  uniqueTexts,
} from './collections.js';
import { blockIo, deploy, gpus } from './deploy.js';
import { extraHosts, ulimits } from './host-settings.js';
import { configs, devices, expose, secrets, volumes } from './mounts.js';
import { ports } from './ports.js';
import {
  anyCount,
  anyFlag,
  anyScalarAsText,
  anyText,
  anyTextOrNumber,
  bytes,
  command,
  composeFile,
  decimal,
  duration,
  flag,
  integer,
  integerIn,
  matching,
  oneOf,
  path,
  text,
} from './scalars.js';
import { nullable, optional, refined, replace, type Shape, unlessEmpty, withShortSyntax } from './shape.js';

const dependsOn = orList(
  namedMapOf(
    fields(
      {
        condition: oneOf('service_started', 'service_healthy', 'service_completed_successfully'),
        required: anyFlag,
        restart: flag,
      },
      { required: ['condition'], defaults: { required: true } },
    ),
  ),
  (name) => [name, { condition: 'service_started', required: true }],
);

const environment = refined(pairs(null), (tree) => {
  for (const [name, value] of entriesOf(tree))
    if (name.endsWith(' ')) reject(value, `the name ${quote(name)} ends in a space`);
  return tree;
});

const envFile = orOnly('path', fields({ path, format: oneOf('raw', ''), required: anyFlag }, { required: ['path'] }));

const healthTest: Shape = {
  ...refined(
    withShortSyntax(texts, (tree) =>
      typeof tree.value === 'string' ? treeOf(['CMD-SHELL', tree.value], tree.at) : tree,
    ),
    (tree) =>
      /^(CMD|CMD-SHELL|NONE)$/.test(textOf(itemsOf(tree)[0]))
        ? tree
        : reject(tree, 'must start with CMD, CMD-SHELL or NONE'),
  ),
  merge: replace,
};

const healthcheck = fields({
  test: healthTest,
  disable: flag,
  interval: duration,
  timeout: duration,
  retries: anyCount,
  start_period: duration,
  start_interval: duration,
});

const optionOrNull: Shape = { ...anyTextOrNumber, finish: (tree) => ({ value: textOf(tree), at: tree.at }) };
const loggingFields = fields({ driver: text, options: mapOf(optionOrNull) });

/** The options of one driver mean nothing to another. */
const logging: Shape = {
  ...loggingFields,
  merge(base: Tree, over: Tree) {
    const [before, after] = [childOf(base, 'driver'), childOf(over, 'driver')];
    return before && after && before.value !== after.value ? over : loggingFields.merge!(base, over);
  },
};

const attachment = fields({
  aliases: textSet,
  interface_name: text,
  ipv4_address: text,
  ipv6_address: text,
  link_local_ips: textSet,
  mac_address: text,
  driver_opts: mapOf(anyTextOrNumber),
  priority: integer,
  gw_priority: integer,
});

const byName = (value: Shape): Shape => orList(mapOf(nullable(value)), (name) => [name, null]);
const nonEmpty = listOf(text, { identity: textOf });

export const service = fields({
  annotations: labels,
  attach: anyFlag,
  blkio_config: blockIo,
  build,
  cap_add: textSet,
  cap_drop: textSet,
  cgroup: oneOf('host', 'private'),
  cgroup_parent: text,
  command,
  configs,
  container_name: matching(/[a-zA-Z0-9][\w.-]/, 'a name of two or more letters, digits, ".", "_" or "-"'),
  cpu_count: unlessEmpty(anyCount),
  cpu_percent: unlessEmpty(integerIn(0, 100)),
  cpu_period: integer,
  cpu_quota: integer,
  cpu_rt_period: integer,
  cpu_rt_runtime: integer,
  cpu_shares: integer,
  cpus: decimal,
  cpuset: text,
  credential_spec: fields({ config: text, file: text, registry: text }),
  depends_on: dependsOn,
  deploy,
  develop,
  device_cgroup_rules: uniqueTexts,
  devices,
  dns: orSingle(nonEmpty),
  dns_opt: textSet,
  dns_search: orSingle(textSet),
  domainname: text,
  entrypoint: command,
  env_file: orSingle(listOf(envFile, { identity: (item) => textOf(childOf(item, 'path')) })),
  environment,
  expose,
  external_links: uniqueTexts,
  extra_hosts: extraHosts,
  gpus,
  group_add: listOf(anyTextOrNumber, { rejectsDuplicates: true }),
  healthcheck,
  hostname: text,
  image: text,
  init: anyFlag,
  ipc: text,
  isolation: text,
  label_file: orSingle(listOf(path)),
  labels,
  links: textSet,
  logging,
  mac_address: text,
  mem_limit: bytes,
  mem_reservation: bytes,
  mem_swappiness: bytes,
  memswap_limit: bytes,
  models: byName(fields({ endpoint_var: text, model_var: text })),
  network_mode: text,
  networks: byName(attachment),
  oom_kill_disable: flag,
  oom_score_adj: unlessEmpty(integerIn(-1000, 1000)),
  pid: optional(text),
  pids_limit: integer,
  platform: text,
  ports,
  post_start: listOf(hook),
  pre_start: listOf(preStartHook),
  pre_stop: listOf(hook),
  privileged: flag,
  profiles: textSet,
  provider: fields({ type: text, options: mapOf(orSingleScalar(listOf(anyScalarAsText))) }, { required: ['type'] }),
  pull_policy: refined(
    matching(
      /^(always|never|build|if_not_present|missing|refresh|daily|weekly|every_(\d+[wdhms])+)$/,
      'always, never, missing, build, daily, weekly or every_DURATION',
    ),
    (tree) => (tree.value === 'if_not_present' ? { ...tree, value: 'missing' } : tree),
  ),
  pull_refresh_after: text,
  read_only: flag,
  restart: text,
  runtime: text,
  scale: anyCount,
  secrets,
  security_opt: uniqueTexts,
  shm_size: bytes,
  stdin_open: flag,
  stop_grace_period: duration,
  stop_signal: text,
  storage_opt: mapOf(anyScalarAsText),
  sysctls: labels,
  tmpfs: orSingle(textSet),
  tty: flag,
  ulimits,
  use_api_socket: flag,
  user: text,
  userns_mode: text,
  uts: text,
  volumes,
  volumes_from: uniqueTexts,
  working_dir: text,
});

function orSingleScalar(list: Shape): Shape {
  return withShortSyntax(list, (tree) => (Array.isArray(tree.value) ? tree : { ...tree, value: [tree] }));
}

/** `extends` is resolved before services are merged, so it is not among their keys. */
export const extendsReference = orOnly(
  'service',
  fields({ service: anyText, file: composeFile }, { required: ['service'] }),
);
