# Runs deploy/compose, which is in the directory $1, with Debian's docker-compose. The image has Troupe in $2.
docker tag "$(docker images -q troupe)" troupe:local
compose() { docker-compose -f "$folder/compose.yaml" "$@"; }
folder=$1
docker run --rm -v "$folder:/data" troupe:local permissions --cluster prod --out rights --hosts 3 --gateways 2 --nodes sim:3
compose up -d
docker volume inspect troupe_redis > /dev/null
# As somebody on the machine, at the port that the first gateway has there.
k() { docker run --rm --network host -v /root/admin.kubeconfig:/admin:ro -e KUBECONFIG=/admin troupe:local k "$@"; }
for _ in $(seq 60); do
  if compose exec -T gateway-1 cat /data/admin.kubeconfig > /root/admin.kubeconfig; then break; fi
  sleep 1
done
k apply -f "$2/deploy/examples/hello.yaml" || { compose logs --tail 10; exit 1; }
k rollout status deployment/hello
compose kill host-1 host-2
k scale deployment/hello --replicas 5
k rollout status deployment/hello
[ "$(k get pods | grep -c Running)" = 5 ]
compose down --volumes
