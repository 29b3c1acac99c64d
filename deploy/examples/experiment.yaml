# A chaos experiment for the demo application. It works on any cluster. See docs/chaos/experiments.md.
#   troupe up --demo --detach
#   troupe chaos run deploy/examples/experiment.yaml
name: hello survives the loss of a pod, its scheduler and its controller
namespace: default
steadyState:
  - ready: deployment/hello
    atLeast: 2
  - ready: deployment/hello
    tolerate: 15s
  - noNewProblems: true
steps:
  - after: 1s
    do: kill actor auctioneer/main
  - do: kill actor replicaset-controller
  - do: kill deployment/hello --one
  - after: 5s
    do: kill actor 'node-link/*'
