# What definitions of real operators make use of, in one that is small.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bakeries.bread.example.com
  annotations:
    example.com/generated-by: a generator
spec:
  group: bread.example.com
  scope: Namespaced
  names:
    plural: bakeries
    singular: bakery
    kind: Bakery
    listKind: BakeryList
    shortNames: [bak]
    categories: [bread]
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.ovens
          statusReplicasPath: .status.ovens
      additionalPrinterColumns:
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      selectableFields:
        - jsonPath: .spec.street
      schema: &schema
        openAPIV3Schema:
          description: A Bakery is where bread comes from.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [street, port, shelves]
              x-kubernetes-validations:
                - rule: self.ovens <= 10 || self.street != "Short Lane"
                  message: Short Lane has no room for more than 10 ovens
                - rule: self.street == oldSelf.street
                  messageExpression: "'bakeries stay in ' + oldSelf.street"
              oneOf:
                - required: [flour]
                - required: [grain]
              properties:
                street:
                  type: string
                  minLength: 3
                  maxLength: 63
                  pattern: ^[A-Za-z]([-A-Za-z0-9 ]*[A-Za-z0-9])?$
                ovens: { type: integer, format: int32, minimum: 0, default: 1 }
                port:
                  anyOf: [{ type: integer }, { type: string }]
                  x-kubernetes-int-or-string: true
                flour: { type: string, enum: [rye, wheat] }
                grain: { type: string }
                openAt: { type: string, format: date-time, nullable: true }
                patience: { type: string, format: duration }
                shelves:
                  type: array
                  minItems: 1
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name, side]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: { type: string }
                      side: { type: string, default: left }
                tags:
                  type: array
                  x-kubernetes-list-type: set
                  items: { type: string }
                selector:
                  type: object
                  x-kubernetes-map-type: atomic
                  properties:
                    matchLabels:
                      type: object
                      additionalProperties: { type: string }
                template:
                  type: object
                  x-kubernetes-embedded-resource: true
                  x-kubernetes-preserve-unknown-fields: true
                values:
                  x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              properties:
                ovens: { type: integer }
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: { type: string, maxLength: 316 }
                      status: { type: string, enum: ['True', 'False', Unknown] }
                      lastTransitionTime: { type: string, format: date-time }
    - name: v1beta1
      served: true
      storage: false
      deprecated: true
      deprecationWarning: bread.example.com/v1beta1 Bakery is deprecated; use v1
      subresources:
        status: {}
      schema: *schema
