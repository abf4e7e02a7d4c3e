# Three Starling nodes that find each other with the Kubernetes API. README.md shows how to create the secrets.
apiVersion: v1
kind: Service
metadata:
  name: starling
  labels:
    app: starling
spec:
  clusterIP: None
  # Nodes without a majority are not ready, and must still find each other.
  publishNotReadyAddresses: true
  selector:
    app: starling
  ports:
    - name: epmd
      port: 4369
    - name: dist
      port: 9100
    - name: http
      port: 4040
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: starling
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: starling
rules:
  # Sufficient for "service:starling". "pods:LABEL=VALUE" needs the permission to list pods (API group "") instead.
  - apiGroups: ["discovery.k8s.io"]
    resources: ["endpointslices"]
    verbs: ["list"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: starling
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: starling
subjects:
  - kind: ServiceAccount
    name: starling
---
# Maintenance of the cluster stops one node at a time, so that the others keep their majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: starling
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: starling
---
# Only nodes of the swarm reach the ports between nodes. HTTP is not encrypted, so only its clients reach that port.
# The probes of the kubelet pass any policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: starling
spec:
  podSelector:
    matchLabels:
      app: starling
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: starling
        - podSelector:
            matchLabels:
              starling: member
      ports:
        - port: epmd
        - port: dist
    - from:
        - podSelector:
            matchLabels:
              starling: client
        - podSelector:
            matchLabels:
              starling: member
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
      ports:
        - port: http
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: starling
spec:
  serviceName: starling
  replicas: 3
  # Start all nodes at once, because a voter that restarts is not ready without a majority.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: starling
  template:
    metadata:
      # The proxy of a service mesh must stop after the node, so make it a native sidecar (see README.md):
      # annotations:
      #   sidecar.istio.io/nativeSidecar: "true"
      #   config.beta.linkerd.io/proxy-enable-native-sidecar: "true"
      labels:
        app: starling
    spec:
      serviceAccountName: starling
      # Otherwise, Kubernetes adds a variable STARLING_… for each port of the service.
      enableServiceLinks: false
      # Three pods never share a machine, also after a drain. With fewer machines, remove minDomains.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          minDomains: 3
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: starling
      # Longer than STARLING_LEAVE_TIMEOUT.
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
        fsGroup: 10001
      containers:
        - name: starling
          image: starling
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: STARLING_NAME
              value: starling@$(POD_NAME).starling.$(POD_NAMESPACE).svc.cluster.local
            - name: STARLING_LISTEN
              value: $(POD_IP)
            - name: STARLING_DIST_PORT
              value: "9100"
            - name: STARLING_STRATEGY
              value: kubernetes
            - name: STARLING_QUERY
              value: service:starling
            - name: STARLING_USE_DNS_NAMES
              value: "true"
            - name: STARLING_SWARM
              value: starling.$(POD_NAMESPACE)
            - name: STARLING_VOTERS
              value: "3"
            # Once all pods are ready, enable these lines, and apply the file again. Pods that are cut off then cannot
            # start a second swarm.
            # - name: STARLING_JOIN_ONLY
            #   value: "true"
            - name: STARLING_LEAVE_TIMEOUT
              value: 25s
            - name: STARLING_DATA_DIR
              value: /var/lib/starling/data
            - name: STARLING_TLS_CERT
              value: /etc/starling/tls/tls.crt
            - name: STARLING_TLS_KEY
              value: /etc/starling/tls/tls.key
            - name: STARLING_TLS_CA
              value: /etc/starling/tls/ca.crt
            - name: STARLING_LOG_FORMAT
              value: json
            - name: STARLING_HTTP
              value: 0.0.0.0:4040
            - name: STARLING_HTTP_TOKEN
              valueFrom:
                secretKeyRef:
                  name: starling
                  key: http-token
            - name: STARLING_HTTP_READ_TOKEN
              valueFrom:
                secretKeyRef:
                  name: starling
                  key: http-read-token
            - name: STARLING_COOKIE
              valueFrom:
                secretKeyRef:
                  name: starling
                  key: cookie
          ports:
            - name: epmd
              containerPort: 4369
            - name: dist
              containerPort: 9100
            - name: http
              containerPort: 4040
          # Gives a node two minutes to read its data, before the liveness probe begins.
          startupProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
          # For a base of a fleet, request cpu: "2" and set no limit for it: when all vehicles dial at once, a tenth of a core
          # is far too little to admit them. For 10,000 vehicles, request and allow 2Gi of memory, and add -Xms1g -Xmx1g to
          # JAVA_OPTS. See docs/guides/fleet-sizing.md.
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /var/lib/starling/data
            - name: tls
              mountPath: /etc/starling/tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: starling-tls
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 1Gi
