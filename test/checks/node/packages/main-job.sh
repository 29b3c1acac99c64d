# What somebody does first who has `troupe` and nothing else.
for program in npm node gcc cc make; do
  if command -v $program; then exit 1; fi
done
cd "$(mktemp -d)"
troupe up --runtime simulated --nodes 3 --detach 2> told || { cat told; exit 1; }
example=$(grep -o '/[^ ]*/hello.yaml' told)
troupe k apply -f "$example"
troupe k rollout status deployment/hello
troupe k get pods
[ "$(troupe k get pods | grep -c Running)" = 3 ]
# The dashboard serves its page and its script from the package.
port=$(troupe dashboard --print | sed 's|.*:\([0-9]*\)/#code=.*|\1|')
get() { bash -c 'exec 3<> "/dev/tcp/127.0.0.1/$0"; printf "GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n" "$1" >&3; cat <&3' "$port" "$1"; }
get "$(get / | grep -o '/assets/main-[A-Z0-9]*\.js')" | grep -c 'Log in to Troupe'
# The package has the SDK's examples, types, simulator and runner.
troupe extension new preview
[ -f "$(grep -o '/[^"]*/index\.d\.ts' tsconfig.json)" ]
troupe extension test preview.ts --seeds 1
troupe extension deploy preview.ts --print | troupe k apply -f -
troupe down --purge --yes
