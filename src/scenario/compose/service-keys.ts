/** Defines for each key of a Compose service whether tutti translates it, ignores it, or rejects it. */

import { defined } from '../../base/assert.ts';
import { sortedEntries } from '../values/fields.ts';
import { formatDuration } from '../values/units.ts';
import { applyRules, type Draft, ignore, ignored, leaveOut, type TranslationRules, unsupportedKey } from './draft.ts';
import type { Attachment, ComposeBuild, Deploy, Service } from './project.ts';
import { addFile, addMount, addVolumesFrom } from './storage.ts';

const copyTo = (key: string) => (draft: Draft, value: unknown) => {
  draft.keys[key] = value;
};

const warn = (draft: Draft, _: unknown, key: string) => draft.warnings.push(`${key} of ${draft.name} has no effect`);

const prebuilt = unsupportedKey('build the image yourself, and name it with `image` in place of `build`');
const useNames = unsupportedKey('remove the key, and use the names of services or their `aliases`');
const needsRealMachine = unsupportedKey(
  `a simulated machine has no access to the real machine; remove the key, or ${leaveOut}`,
);
const ownMachine = unsupportedKey(`each service has a machine of its own; remove the key, or ${leaveOut}`);

export const serviceRules: TranslationRules<Service> = {
  image(draft, image) {
    // If the service has `build`, then `image` is only the tag for the built image, so it is ignored.
    if (draft.service.build === undefined) draft.keys.image = image;
  },
  build(draft, build) {
    const { context, dockerfile, target, args } = build;
    if (!context.startsWith('/')) prebuilt(draft, build, 'a remote build context');
    draft.keys.image = { build: draft.placeOf(context).path, dockerfile, target, args: args && setValuesOf(args) };
    applyRules(draft, build, buildRules, 'build.');
  },
  // tutti always uses the image for the host's architecture, so either supported Linux platform is accepted and
  // ignored.
  platform(draft, platform) {
    if (/^linux(\/(amd64|x86_64|arm64|aarch64)(\/.*)?)?$/.test(platform)) return;
    unsupportedKey(`use an image for linux/amd64 or linux/arm64, or ${leaveOut}`)(
      draft,
      platform,
      `the platform ${platform}`,
    );
  },
  entrypoint(draft, entrypoint) {
    const words = [...entrypoint, ...(draft.service.command ?? [])];
    if (words.length === 0) unsupportedKey('add `command`')(draft, entrypoint, 'an empty entrypoint without a command');
    draft.keys.exec = entrypoint.length > 0 ? entrypoint : words;
  },
  command(draft, command) {
    if (draft.service.entrypoint?.length !== 0) draft.keys.args = command;
  },
  environment: (draft, variables) => copyTo('env')(draft, setValuesOf(variables)),
  user: copyTo('user'),
  init: copyTo('init'),
  working_dir: copyTo('cwd'),
  hostname: copyTo('hostname'),
  container_name: (draft, name) => draft.aliases.push(name),
  networks(draft, networks) {
    for (const [name, attachment] of sortedEntries(networks))
      applyRules(draft, attachment ?? {}, attachmentRules, `networks.${name}.`);
  },
  extra_hosts(draft, entries, key) {
    // Allow `host-gateway` entries, which many compose files have only for a debugger. If the service does look up such
    // a name, the lookup fails with a separate warning.
    if (!entries.every((entry) => entry.endsWith('host-gateway'))) useNames(draft, entries, key);
  },
  network_mode(draft, mode) {
    if (mode !== 'bridge') useNames(draft, mode, `network_mode: ${mode}`);
  },
  healthcheck(draft, { test: [form, ...words] = [], disable }) {
    if (disable || form === 'NONE') draft.keys.ready = false;
    else if (words.length > 0) draft.keys.ready = form === 'CMD-SHELL' ? ['/bin/sh', '-c', words.join(' ')] : words;
  },
  restart(draft, policy) {
    if (draft.service.deploy?.restart_policy === undefined) setRestart(draft, policy);
  },
  deploy: (draft, deploy) => applyRules(draft, deploy, deployRules, 'deploy.'),
  stop_signal: (draft, signal) =>
    copyTo('stop-signal')(draft, signalNames[signal] ?? signal.toUpperCase().replace(/^(SIG)?/, 'SIG')),
  stop_grace_period: (draft, period) => copyTo('stop-grace')(draft, durationOf(period)),
  volumes(draft, mounts) {
    for (const mount of mounts) addMount(draft, mount);
  },
  volumes_from(draft, entries) {
    for (const entry of entries) addVolumesFrom(draft, entry);
  },
  tmpfs: (draft, entries) => draft.tmpfs.push(...entries.map((entry) => entry.replace(/:.*/, ''))),
  read_only(draft, isReadOnly) {
    if (isReadOnly) draft.readOnly.push('/');
  },
  configs(draft, uses) {
    for (const use of uses) addFile(draft, 'configs', use);
  },
  secrets(draft, uses) {
    for (const use of uses) addFile(draft, 'secrets', use);
  },

  // These keys involve several services or instances, so `translate` handles them.
  depends_on: ignore,
  links: ignore,
  scale: ignore,

  // Compose has already applied these keys to its output.
  env_file: ignore,
  ...ignored('extends profiles label_file'),
  // These keys affect only the host machine or the container engine's tooling.
  ports: ignore,
  expose: ignore,
  labels: ignore,
  ...ignored(`annotations logging attach develop pull_policy pull_refresh_after stdin_open tty
    dns dns_opt dns_search domainname mac_address cgroup cgroup_parent isolation userns_mode storage_opt`),
  // Limits of resources and of privileges are not simulated.
  ...ignored(`cpus cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpuset mem_limit
    mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit shm_size blkio_config ulimits
    cap_drop security_opt`),

  // Most services work without these privileges, so only warn. A system call that needs one fails with a separate
  // warning.
  cap_add: warn,
  privileged: warn,
  sysctls: warn,
  group_add: warn,

  external_links: useNames,
  devices: needsRealMachine,
  device_cgroup_rules: needsRealMachine,
  gpus: needsRealMachine,
  use_api_socket: needsRealMachine,
  runtime: unsupportedKey(`only Linux programs run here; remove the key, or ${leaveOut}`),
  ipc: ownMachine,
  pid: ownMachine,
  uts: ownMachine,
  post_start: unsupportedKey('move the command into the entrypoint, or into a service of its own'),
  pre_stop: unsupportedKey('handle the stop signal in the entrypoint'),
};

const buildRules: TranslationRules<ComposeBuild> = {
  context: ignore,
  dockerfile: ignore,
  target: ignore,
  args: ignore,
  tags: ignore,
  ...ignored('cache_from cache_to no_cache pull labels platforms network shm_size ulimits provenance sbom'),
  additional_contexts: prebuilt,
  dockerfile_inline: prebuilt,
  secrets: prebuilt,
  ssh: prebuilt,
};

const attachmentRules: TranslationRules<Attachment> = {
  aliases: (draft, aliases) => draft.aliases.push(...aliases),
  ...ignored('priority gw_priority mac_address interface_name driver_opts'),
  ipv4_address: useNames,
  ipv6_address: useNames,
};

const deployRules: TranslationRules<Deploy> = {
  replicas: ignore,
  mode: ignore,
  restart_policy: (draft, { condition = 'any', delay }) => setRestart(draft, condition, delay),
  ...ignored('resources placement labels update_config rollback_config endpoint_mode'),
};

/**
 * Translates a restart policy. tutti restarts after a fixed delay and does not limit the attempts, whereas Docker
 * starts at 100 ms and doubles the delay after each exit.
 */
function setRestart({ keys }: Draft, policy: string, delay = '1s'): void {
  if (['no', 'none', 'false'].includes(policy)) return;
  keys.restart = durationOf(delay);
  if (policy.startsWith('on-failure')) keys['restart-on'] = 'failure';
}

function setValuesOf(variables: Readonly<Record<string, string | null>>): Readonly<Record<string, string | null>> {
  return Object.fromEntries(sortedEntries(variables).filter(([, value]) => value !== null));
}

const signalNames: Readonly<Record<string, string>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  3: 'SIGQUIT',
  9: 'SIGKILL',
  10: 'SIGUSR1',
  12: 'SIGUSR2',
  15: 'SIGTERM',
  28: 'SIGWINCH',
};

const unitsUs: Readonly<Record<string, number>> = { h: 3.6e9, m: 6e7, s: 1e6, ms: 1e3, µs: 1, ns: 1e-3 };

/** Converts a duration in Go's syntax, such as `1m30.5s`, to the syntax of scenario files. */
function durationOf(text: string): string {
  let us = 0;
  for (const [, number, unit = ''] of text.matchAll(/([\d.]+)([hm]|[mµn]?s)(?!s)/g))
    us += Number(number) * defined(unitsUs[unit], 'a unit');
  return formatDuration(Math.round(us));
}
