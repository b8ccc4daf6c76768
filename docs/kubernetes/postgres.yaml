# An application with @quorumkit/leader whose log is on PostgreSQL.
# See ../leader/hosting.md#kubernetes.
apiVersion: v1
kind: Service
metadata: { name: app }
spec:
  selector: { app: app }
  ports: [{ name: http, port: 80, targetPort: http }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: app }
spec:
  replicas: 2 # any number of pods works
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec:
      terminationGracePeriodSeconds: 45 # 8 s of preStop, 25 s for running jobs, and the rest of the shutdown
      securityContext: { runAsNonRoot: true, runAsUser: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: app } }
      containers:
        - name: app
          image: app:1
          env:
            - { name: DATABASE_URL, valueFrom: { secretKeyRef: { name: app-database, key: url } } }
            - { name: LEADER_SECRET, valueFrom: { secretKeyRef: { name: app, key: leader-secret } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            # The pods of a Deployment have no stable DNS names. With IPv6, write [$(POD_IP)].
            - { name: LEADER_URL, value: 'http://$(POD_IP):3000' }
            - { name: PORT, value: '3000' }
          ports: [{ name: http, containerPort: 3000 }]
          lifecycle: { preStop: { sleep: { seconds: 8 } } } # lets every node stop routing to this pod
          # The probes use the routes of the HealthController in ../leader/deploy.md#health-checks.
          startupProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 2, failureThreshold: 300 }
          readinessProbe: { httpGet: { path: /health/ready, port: http }, periodSeconds: 2, timeoutSeconds: 3 }
          livenessProbe: { httpGet: { path: /health/live, port: http }, periodSeconds: 10, timeoutSeconds: 3 }
          securityContext:
            { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: app }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: app } } }
