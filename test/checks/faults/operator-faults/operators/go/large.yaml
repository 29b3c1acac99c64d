# Ends maintenance and adds a replica.
apiVersion: example.com/v1
kind: Database
metadata: { name: shop, namespace: default }
spec: { replicas: 2, maxConnections: 200, maintenance: false }
