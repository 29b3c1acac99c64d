# Starts maintenance and changes the settings.
apiVersion: example.com/v1
kind: Database
metadata: { name: shop, namespace: default }
spec: { replicas: 1, maxConnections: 200, maintenance: true }
