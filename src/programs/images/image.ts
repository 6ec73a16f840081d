/** An unpacked OCI or Docker image: its files, and how it wants to be started. */

/** Paths are relative to the scenario's folder, but `dockerfile` is relative to the context, as in Compose. */
export interface ImageBuild {
  readonly build: string;
  readonly dockerfile?: string | undefined;
  readonly target?: string | undefined;
  readonly args?: Readonly<Record<string, string>> | undefined;
}

/** A name such as `redis:7`, `oci:FOLDER:TAG`, `docker-archive:FILE`, or a build. */
export type ImageSource = string | ImageBuild;

export interface Image {
  /** `sha256:…` of the configuration, which covers the layers. It is Docker's image ID, however the image came here. */
  readonly digest: string;
  /** A real folder with the flattened layers. The real kernel must never follow its symbolic links. */
  readonly root: string;
  /** By absolute path in the image, without symbolic links; also `/`. Devices and FIFOs are left out. */
  readonly files: ReadonlyMap<string, FileAttributes>;
  readonly config: ImageConfig;
}

/** The real files belong to the user of tutti and are readable, so they cannot carry these. */
export interface FileAttributes {
  readonly uid: number;
  readonly gid: number;
  /** Permissions with setuid, setgid and sticky bit, without the kind of file. */
  readonly mode: number;
  readonly mtimeMs: number;
}

export interface ImageConfig {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** `NAME`, `UID`, `NAME:GROUP` or `UID:GID`. */
  readonly user: string | undefined;
  readonly workingDir: string | undefined;
  /** As the image has it: `SIGINT`, `INT` or `2`. */
  readonly stopSignal: string | undefined;
  readonly volumes: readonly string[];
  /** The command of `HEALTHCHECK`, with its shell if it needs one. */
  readonly healthcheck: readonly string[] | undefined;
}

/** The user must act: the image is missing, damaged or unfit, or the cache has no room. */
export class ImageError extends Error {
  readonly remedy: string;

  constructor(message: string, remedy: string) {
    super(message);
    this.remedy = remedy;
  }
}

/** The bytes of an image break its format, their digests or a bound. The catcher knows which image it is. */
export class DamagedImage extends Error {}
