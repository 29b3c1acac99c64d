/** Every key of the specification, in its short and long syntax. */
import { type OwnCases, web } from '../own-case.js';

const project = (text: string) => ({ tree: { 'compose.yaml': text }, environment: { TOKEN: 'token' } });

export const keys: OwnCases = {
  commands: web(`command: sh -c 'echo "$$A"' a\\ b "" && dropped\nentrypoint: ""\nhealthcheck: {test: a && b}`),
  ports: web(
    'ports: [80, "80", "81:80/UDP", "127.0.0.1::82", "[::1]:83:83", "99-101:99-101", "8000-8010:84", "0:85", {target: "86", published: "86", mode: host, name: a, app_protocol: http}, "0.0.0.0:86:86"]\nexpose: [1, "1", 2-3/udp]',
  ),
  mounts: project(`
services:
  web:
    image: web
    volumes:
      - /anonymous/
      - data:/data/:ro,nocopy
      - ./a/../b:/b:z,rshared
      - ~/c:/c:cached
      - /d/:/d
      - {type: bind, source: e, target: /e/}
      - {type: bind, source: ./f, target: /f, bind: {create_host_path: false, recursive: disabled}}
      - {type: bind, source: ./g, target: /g, bind: {create_host_path: true}, consistency: cached}
      - {type: volume, source: data, target: /h, volume: {subpath: h, labels: [a=b]}}
      - {type: tmpfs, target: /i, tmpfs: {size: 1m, mode: 01777}}
      - {type: image, source: tools, target: /j, image: {subpath: bin}}
      - bound:/k
    tmpfs: /run:size=1m
    devices: [/dev/a, /dev/b:/dev/c:r, {source: /dev/d, target: /dev/e}, vendor.com/gpu=all]
volumes:
  data: {labels: [a], driver_opts: {size: 1}}
  bound: {driver: local, driver_opts: {o: bind, type: none, device: ./bound}}
  unused:
`),
  'secrets and configs': project(`
services:
  web:
    image: web
    secrets: [a, {source: b, mode: 0440, uid: "1", gid: "2"}, {source: c, target: key, mode: "600"}]
    configs: [a, {source: b, target: /b, mode: 0o444}, {source: c, mode: 440}]
secrets: {a: {file: ./a.txt}, b: {environment: TOKEN}, c: {external: true}}
configs: {a: {content: "$TOKEN $$a"}, b: {environment: TOKEN, name: own}, c: {external: {name: old}}}
`),
  networks: project(`
services:
  web:
    image: web
    networks: {front: {aliases: [a, a], priority: 2, gw_priority: 1, ipv4_address: 10.0.0.2, driver_opts: {a: 1}}, default: , shared: {}}
    extra_hosts: ["b:10.0.0.1", "a=[::1]", "c:::2", "a=10.0.0.3,10.0.0.2", "d:host-gateway"]
    dns: 10.0.0.1
    dns_search: [a, b]
    dns_opt: [ndots:1]
    links: ["db:database"]
    external_links: [other]
  db: {image: db, networks: [], extra_hosts: {a: [10.0.0.1, "::1"], b: 10.0.0.2}}
  side: {image: side, network_mode: "service:db", pid: "service:web", ipc: host, volumes_from: ["host:ro", "container:a"]}
  host: {image: host, network_mode: host}
networks:
  default: {name: own}
  shared: {external: true}
  front: {internal: "true", attachable: true, enable_ipv4: true, enable_ipv6: false, ipam: {driver: default, options: {a: b}, config: [{subnet: 10.0.0.0/24, aux_addresses: {a: 10.0.0.9}}]}}
`),
  builds: project(`
services:
  a: {build: sub}
  b: {build: {dockerfile_inline: FROM a, args: [A=1, TOKEN, NONE]}}
  c: {build: "https://example.com/a.git#main:sub"}
  d:
    build:
      context: ~/d
      dockerfile: ../Dockerfile
      args: {A: 1, B: , C: ""}
      additional_contexts: [a=./a, b=docker-image://b, c=service:a]
      ssh: [default]
      secrets: [a, {source: a, target: b}]
      labels: [a=b]
      tags: [a, b]
      cache_from: [a]
      cache_to: [b]
      no_cache: "true"
      no_cache_filter: a
      pull: true
      target: final
      network: host
      shm_size: 1g
      extra_hosts: [a=10.0.0.1]
      ulimits: {nofile: 10}
      platforms: [linux/amd64]
      entitlements: [network.host]
      privileged: true
      isolation: default
      provenance: mode=max
      sbom: true
secrets: {a: {environment: TOKEN}}
`),
  deploy: web(`deploy:
  mode: replicated
  replicas: "0"
  endpoint_mode: dnsrr
  labels: [a=b]
  update_config: {parallelism: 0, delay: 90s, order: start-first, failure_action: rollback, monitor: 0s, max_failure_ratio: 0.3}
  rollback_config: {parallelism: 1}
  restart_policy: {condition: on-failure, delay: 0s, max_attempts: 0, window: 1d}
  placement: {constraints: [node.role == manager], preferences: [{spread: zone}], max_replicas_per_node: 1}
  resources:
    limits: {cpus: "0.1", memory: 1.5G, pids: 10}
    reservations:
      cpus: 0.25
      memory: 20MiB
      generic_resources: [{discrete_resource_spec: {kind: a, value: 2}}]
      devices: [{capabilities: [gpu]}, {capabilities: [gpu], count: all}, {capabilities: [gpu], device_ids: ["0"], options: [a=b]}]`),
  limits: web(`cpus: 1.5
cpu_count: 1
cpu_percent: 50
cpu_shares: "512"
cpu_quota: 1000000
cpu_period: 100000
cpu_rt_period: 1400
cpu_rt_runtime: 400
cpuset: 0-1
mem_limit: 1073741824
mem_reservation: 64m
memswap_limit: -1
mem_swappiness: 10
shm_size: 2gb
pids_limit: -1
oom_score_adj: -500
oom_kill_disable: true
ulimits: {nproc: "10", memlock: -1, nofile: {soft: 1, hard: "2"}}
sysctls: [net.core.somaxconn=1024]
storage_opt: {size: 1G}
gpus: all
blkio_config: {weight: 300, weight_device: [{path: /dev/a, weight: 400}], device_read_bps: [{path: /dev/a, rate: 12mb}]}`),
  'zero and false values': web(
    'privileged: false\ninit: false\nattach: false\ntty: "no"\nuser: ""\nscale: 0\ncpus: 0\nmem_limit: 0\nports: []\nlabels: {}\ndns: ""\ncommand: []\nentrypoint:\ndeploy:\nhealthcheck: {retries: 0, interval: 0s, disable: false}\nulimits: {core: 0, stack: {soft: 0, hard: 1}}\nlogging: {}',
  ),
  'other keys': web(`annotations: [a=b, c]
labels: {a: , b: 1, c: true}
cap_add: [NET_ADMIN, NET_ADMIN]
cap_drop: [ALL]
cgroup: host
cgroup_parent: a
container_name: web_1
credential_spec: {file: a.json}
device_cgroup_rules: [c 1:3 mr]
domainname: example.com
group_add: [1, mail]
healthcheck: {test: [NONE], timeout: 1500ms, start_period: 1h, start_interval: 1m, retries: "3"}
logging: {driver: local, options: {max-file: 3, tag: }}
mac_address: 02:42:ac:11:00:02
platform: linux/amd64
post_start: [{command: a b, user: root, environment: [A=1]}]
pre_stop: [{command: [a], privileged: true, working_dir: /}]
pre_start: [{command: a, image: b, per_replica: true}]
pull_policy: if_not_present
read_only: yes
runtime: runc
security_opt: [no-new-privileges:true]
stdin_open: true
stop_grace_period: 1m30s
stop_signal: SIGINT
use_api_socket: true
userns_mode: host
uts: host
working_dir: /a/
develop: {watch: [{path: ./src, action: sync, target: /src, ignore: a}]}
x-note: {a: 1}`),
  'providers and models': project(
    'services:\n  a: {provider: {type: a, options: {a: 1, b: [c, true]}}}\n  b: {image: b, models: [m]}\nmodels: {m: {model: m, context_size: 1}, n: {model: n}}',
  ),
  'names that JavaScript objects have': project(
    'services:\n  __proto__: {image: a, environment: [__proto__=1, constructor, A=$toString]}\n  constructor: {image: b, depends_on: [__proto__]}',
  ),
  'no services': project('services: {}'),
};
