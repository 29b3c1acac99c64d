# The Database custom resource.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: databases.example.com
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Database, plural: databases, singular: database }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [replicas, maxConnections]
              properties:
                replicas: { type: integer, minimum: 0 }
                maxConnections: { type: integer, minimum: 1 }
                maintenance: { type: boolean }
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
