/** An object as the API server returns it, limited to the fields that the tests need to start pods. */
export type KubernetesObject = ConfigMap | Secret | Service | Workload;

interface Named {
  readonly metadata: { readonly name: string };
}

interface ConfigMap extends Named {
  readonly kind: 'ConfigMap';
  readonly data: Readonly<Record<string, string>>;
}

interface Secret extends Named {
  readonly kind: 'Secret';
  /** The values are base64-encoded. */
  readonly data: Readonly<Record<string, string>>;
}

export interface Service extends Named {
  readonly kind: 'Service';
  readonly spec: {
    readonly clusterIP: string;
    readonly selector: Readonly<Record<string, string>>;
    readonly ports: readonly [{ readonly targetPort: number | string }];
  };
}

export interface Workload extends Named {
  readonly kind: 'StatefulSet' | 'Deployment';
  readonly spec: {
    readonly replicas: number;
    readonly serviceName?: string;
    readonly template: {
      readonly metadata: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: { readonly containers: readonly [Container]; readonly terminationGracePeriodSeconds: number };
    };
  };
}

export interface Container {
  readonly args?: readonly string[];
  readonly envFrom?: readonly { readonly configMapRef: { readonly name: string } }[];
  readonly env: readonly Variable[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly lifecycle?: { readonly preStop: { readonly sleep: { readonly seconds: number } } };
  readonly startupProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly volumeMounts?: readonly { readonly mountPath: string }[];
}

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly fieldRef?: { readonly fieldPath: string };
    readonly configMapKeyRef?: KeyOf;
    readonly secretKeyRef?: KeyOf;
  };
}

interface KeyOf {
  readonly name: string;
  readonly key: string;
}

interface Probe {
  readonly initialDelaySeconds?: number;
  readonly httpGet: { readonly path: string; readonly port: number | string };
}
