# Three pods without disks, which vote for their leader. README.md says what they survive.
# Their settings are in src/main/resources/application-kubernetes.properties.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: bookings
---
# The pods find each other through the Kubernetes API.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: bookings
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["list"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: bookings
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: bookings
subjects:
  - kind: ServiceAccount
    name: bookings
---
apiVersion: v1
kind: Service
metadata:
  name: bookings
spec:
  selector:
    app: bookings
  ports:
    - port: 80
      targetPort: http
---
# Maintenance of the cluster stops one pod at a time, so that two voters stay.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bookings
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: bookings
---
# Only these pods reach the ports between nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bookings
spec:
  podSelector:
    matchLabels:
      app: bookings
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: bookings
      ports:
        - port: epmd
        - port: dist
    - ports:
        - port: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: bookings
spec:
  # At least as many as there are voters. Further pods are spares.
  replicas: 3
  # A new pod is ready, and so has the data, before an old one stops.
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: bookings
  template:
    metadata:
      labels:
        app: bookings
    spec:
      serviceAccountName: bookings
      enableServiceLinks: false
      # Three pods never share a machine, so a lost one takes only one voter. Each rollout spreads its own pods.
      # With three machines, the pod of a drained one waits until that is back. With fewer, remove minDomains.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          minDomains: 3
          nodeTaintsPolicy: Honor
          matchLabelKeys: ["pod-template-hash"]
          labelSelector:
            matchLabels:
              app: bookings
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: ["pod-template-hash"]
          labelSelector:
            matchLabels:
              app: bookings
      # 5 s for the hook, 30 s for open requests, and 25 s for the handover.
      terminationGracePeriodSeconds: 70
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: bookings
          image: bookings
          env:
            - name: SPRING_PROFILES_ACTIVE
              value: kubernetes
            - name: STARLING_VOTERS
              value: "3"
            # Once the first pods are ready, remove the comment signs. Pods that find no swarm then start no empty one.
            # - name: STARLING_JOIN_ONLY
            #   value: "true"
            - name: STARLING_COOKIE
              valueFrom:
                secretKeyRef:
                  name: bookings
                  key: cookie
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: http
              containerPort: 8080
            - name: epmd
              containerPort: 4369
            - name: dist
              containerPort: 9100
          # The port opens only when the pod has the shared data.
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 5
          # The pod serves until the load balancer has dropped it. Needs Kubernetes 1.30.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
