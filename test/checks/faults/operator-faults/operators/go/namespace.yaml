# Holds the catalog entries, which a finalizer removes.
apiVersion: v1
kind: Namespace
metadata:
  name: catalog
