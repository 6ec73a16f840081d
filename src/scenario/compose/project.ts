/** The output of `docker compose config --format json`. Compose has validated it, and made its paths absolute. */

type ByName<Value> = Readonly<Record<string, Value>>;

export interface Project {
  /** The project's `name` key, or else the name of its folder. It has only lowercase letters, digits, `-` and `_`. */
  readonly name?: string;
  readonly services?: ByName<Service>;
  readonly volumes?: ByName<ComposeVolume>;
  readonly configs?: ByName<FileSource>;
  readonly secrets?: ByName<FileSource>;
  /**
   * The values of the environment variables that configs and secrets refer to. tutti adds this key when it reads the
   * file.
   */
  readonly 'x-variables'?: ByName<string>;
}

/** A Compose service. Only the keys that tutti reads are declared. */
export interface Service {
  readonly image?: string;
  readonly build?: ComposeBuild;
  readonly platform?: string;
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  /** Includes the variables of `env_file`. Null: the variable is not set. */
  readonly environment?: ByName<string | null>;
  /** Present only if Compose was run with `--no-env-resolution`. */
  readonly env_file?: readonly (string | { readonly path: string })[];
  /** `NAME=ADDRESS`, or `NAME:ADDRESS` in older versions. */
  readonly extra_hosts?: readonly string[];
  readonly ports?: readonly Port[];
  readonly labels?: ByName<string>;
  readonly expose?: readonly string[];
  readonly user?: string;
  readonly working_dir?: string;
  readonly hostname?: string;
  readonly container_name?: string;
  readonly networks?: ByName<Attachment | null>;
  readonly network_mode?: string;
  /** `SERVICE` or `SERVICE:ALIAS`. */
  readonly links?: readonly string[];
  readonly depends_on?: ByName<{ readonly condition: `service_${'started' | 'healthy' | 'completed_successfully'}` }>;
  readonly healthcheck?: { readonly test?: readonly string[]; readonly disable?: boolean };
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: Deploy;
  readonly stop_signal?: string;
  readonly stop_grace_period?: string;
  readonly volumes?: readonly ComposeMount[];
  readonly volumes_from?: readonly string[];
  /** `PATH` or `PATH:OPTIONS`. */
  readonly tmpfs?: readonly string[];
  readonly init?: boolean;
  readonly read_only?: boolean;
  readonly configs?: readonly FileUse[];
  readonly secrets?: readonly FileUse[];
}

export interface ComposeBuild {
  readonly tags?: readonly string[];
  readonly context: string;
  readonly dockerfile?: string;
  readonly target?: string;
  readonly args?: ByName<string | null>;
}

export interface Port {
  /** The port inside the container. */
  readonly target: number;
  /** The port on the host, or a range from which Compose takes one. */
  readonly published?: string;
  readonly host_ip?: string;
  readonly protocol?: string;
  readonly app_protocol?: string;
}

export interface Attachment {
  readonly aliases?: readonly string[];
}

export interface Deploy {
  readonly mode?: string;
  readonly replicas?: number;
  readonly restart_policy?: { readonly condition?: string; readonly delay?: string };
}

export interface ComposeMount {
  readonly type: string;
  /** The host path of a bind mount, or the name of a volume. Undefined for an anonymous volume. */
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly volume?: { readonly subpath?: string; readonly nocopy?: boolean };
}

export interface ComposeVolume {
  readonly name?: string;
  readonly external?: boolean;
  readonly driver_opts?: { readonly o?: string; readonly device?: string };
}

export interface FileUse {
  readonly source: string;
  readonly target?: string;
}

export interface FileSource {
  readonly file?: string;
  readonly content?: string;
  readonly environment?: string;
}

/**
 * Compose escapes each `$` in its output as `$$`, even in keys, so that the output is itself a valid compose file. This
 * undoes the escaping.
 */
export function parseProject(json: string): Project {
  return JSON.parse(json.replaceAll('$$', () => '$'));
}

export function replicasOf({ deploy, scale }: Service): number {
  return deploy?.replicas ?? scale ?? 1;
}
