# The main job with the image alone: a cluster in a container, which keeps its objects in a volume.
image=$(docker images --format '{{.Repository}}:{{.Tag}}' troupe)
docker run --rm --entrypoint sh "$image" -c '! command -v npm node gcc cc make'
is_up() {
  for _ in $(seq 120); do
    if docker exec one troupe k get nodes 2> /dev/null | grep -q ' Ready'; then return; fi
    sleep 0.5
  done
  docker logs one
  exit 1
}
docker run -d --name one -v one:/data "$image" up
is_up
docker exec one troupe k apply -f /usr/lib/troupe/deploy/examples/hello.yaml
docker exec one troupe k rollout status deployment/hello
docker exec one troupe dashboard --print | grep '#code='
docker exec one test -s /usr/lib/troupe/build/dashboard/index.html
docker stop one
[ "$(docker inspect -f '{{.State.ExitCode}}' one)" = 0 ]
docker rm one
docker run -d --name one -v one:/data "$image" up
is_up
docker exec one troupe k rollout status deployment/hello
[ "$(docker exec one troupe k get pods | grep -c Running)" = 3 ]
docker rm -f one
docker volume rm one
