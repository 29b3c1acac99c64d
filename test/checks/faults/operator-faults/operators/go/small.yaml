# The initial Database.
apiVersion: example.com/v1
kind: Database
metadata: { name: shop, namespace: default }
spec: { replicas: 1, maxConnections: 50, maintenance: false }
