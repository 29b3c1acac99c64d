/** Recognizes workloads whose pods keep data, so that another replica or a restart could split or lose it. Pure. */
import { parseImageReference } from '../../../schemas/kinds/pod/image-reference.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import type { Container, Pod } from '../../../schemas/meta/object.js';
import { requiredNames } from '../model/cluster-copy.js';
import type { Workload } from '../model/workloads.js';

/** Databases, caches and brokers, which often run without a volume. */
const SERVERS = new Set(
  `cassandra clickhouse cockroach consul couchdb dragonfly elasticsearch etcd influxdb kafka keydb loki mariadb memcached
  minio mongo mongodb mosquitto mssql mysql nats neo4j opensearch percona postgis postgres postgresql prometheus rabbitmq
  redis timescaledb valkey vault zookeeper`.split(/\s+/),
);
/** The default ports of some of them. */
const SERVER_PORTS = [1433, 2181, 2379, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 9200, 11211, 27017];

function isServer({ image = '', ports = [] }: Container): boolean {
  const name = parseImageReference(image)?.path.split('/').at(-1) ?? '';
  const hasServerPort = ports.some(({ containerPort }) => SERVER_PORTS.includes(containerPort));
  return hasServerPort || SERVERS.has(name.replace(/-server$/, ''));
}

function storesData(pod: Pod): boolean {
  const { containers, volumes = [] } = pod.spec;
  const hasInlineDisk = volumes.some(({ hostPath, nfs }) => hostPath || nfs) || requiredNames(pod, 'Volume').length > 0;
  return claimsOf(pod).length > 0 || hasInlineDisk || containers.some(isServer);
}

export function keepsData({ kind, object, pods }: Workload): boolean {
  const isSingle = object?.metadata.annotations?.['stack.troupe.dev/single-replica'] !== undefined;
  return kind === 'StatefulSet' || isSingle || [...pods.values()].some(storesData);
}
