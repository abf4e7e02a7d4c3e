# Gives the lease requests of the Deployment the priority of Kubernetes' own leader elections, so that a busy API server
# does not make them wait. Set both namespaces to that of the Deployment. Only an administrator of the cluster can apply this.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: starling-stateless-lease
spec:
  priorityLevelConfiguration:
    name: leader-election
  matchingPrecedence: 250
  distinguisherMethod:
    type: ByUser
  rules:
    - subjects:
        - kind: ServiceAccount
          serviceAccount:
            name: starling-stateless
            namespace: default
      resourceRules:
        - apiGroups: ["coordination.k8s.io"]
          resources: ["leases"]
          verbs: ["get", "create", "patch"]
          namespaces: ["default"]
