# Creates a Queue, changes its settings, and deletes it.
setup: [crd.yaml]
steps:
  - apply: small.yaml
    until: { condition: queue/orders, type: Ready }
  - apply: large.yaml
    until: { condition: queue/orders, type: Ready }
  - delete: queue/orders
