# Creates a Database, changes its settings during maintenance, scales it up, and deletes it.
setup: [crd.yaml, namespace.yaml]
steps:
  - apply: small.yaml
    until: { condition: database/shop, type: Ready }
  - apply: maintenance.yaml
    until: { condition: database/shop, type: Ready }
  - apply: large.yaml
    until: { condition: database/shop, type: Ready }
  - delete: database/shop
