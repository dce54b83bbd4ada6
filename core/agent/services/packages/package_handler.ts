import {
  commonNamespace,
  didYouMean,
  fail,
  formatServiceRef,
  hasErrors,
  isDnsLabel,
  type JsonObject,
  message,
  type Problem,
  ProblemError,
  type ServiceRef,
  suggest,
} from "../../../base/mod.ts";
import type { Manifest } from "../../../plugin/mod.ts";
import type { PluginModule, PluginRuntime } from "../../../ports/mod.ts";
import { packageDigest, type PackageRef, sha256, sizeOfFile } from "../../../store/mod.ts";
import { topLevelString } from "../../../yaml/mod.ts";
import type { RequestedBy } from "../../runtime/context/progress.ts";
import { PluginInvoker } from "../../../plugin_host/mod.ts";
import type { ServicesContext } from "../services_context.ts";
import { refuseUnknownContract } from "./host_versions.ts";
import { isPackageMissing, manifestOf, moduleFile } from "./plugin_catalog.ts";
import { pinnedRefs } from "./pins.ts";
import { mentions, substitutesIn } from "./substitutes.ts";
import { requireFolders } from "./folder_index.ts";
import { entryOf, type PackageFiles, readUpload } from "./upload.ts";
import type {
  PackageDetail,
  PackageView,
  RegisterAnswer,
  RegisterOptions,
  Upload,
} from "./views.ts";

type Kind = PackageRef["kind"];
type PackageName = Omit<PackageRef, "digest">;

/** Registers, shows and removes packages. A package is validated before it is stored. */
export class PackageHandler {
  constructor(private readonly context: ServicesContext, private readonly runtime: PluginRuntime) {
  }

  async register(
    kind: Kind,
    upload: Upload,
    where: RegisterOptions & RequestedBy,
  ): Promise<RegisterAnswer> {
    const { by } = where;
    const { packages } = this.context.store;
    const files = await readUpload(upload, packages);
    const validated = await this.#validate(kind, files, upload.entry, where.namespace);
    const name = where.name ?? validated.name;
    checkName(kind, name, where.namespace);
    const target = { namespace: where.namespace, kind, name };
    const before = await packages.current(target);
    if (hasErrors(validated.problems)) {
      const ref = { ...target, digest: packageDigest(files) };
      return { package: ref, changed: false, problems: validated.problems };
    }
    const reach = kind === "plugin"
      ? await this.#gainedPermissions(files, name, before)
      : undefined;
    await requireFolders(this.context.store, target.namespace, files);
    const ref = await packages.put(target, files, validated.facts);
    await requireFolders(this.context.store, ref.namespace, files);
    const changed = before?.digest !== ref.digest;
    if (changed) {
      const data = { kind, name, digest: ref.digest };
      await this.context.recorder.record({ type: "registered", by, data });
    }
    return { package: ref, changed, problems: validated.problems, ...(reach && { reach }) };
  }

  async list(kind: Kind, namespace?: string): Promise<PackageView[]> {
    const { store } = this.context;
    const views: PackageView[] = [];
    for (const each of namespace === undefined ? await store.namespaces() : [namespace]) {
      const current = new Map<string, string | undefined>();
      const all = await store.packages.list(each, kind);
      for (const found of all) {
        if (!current.has(found.name)) {
          const where = { namespace: each, kind, name: found.name };
          current.set(found.name, (await store.packages.current(where))?.digest);
        }
        if (current.get(found.name) === found.digest) views.push(await this.#view(found, all));
      }
    }
    return views;
  }

  async show(kind: Kind, name: string, namespace: string): Promise<PackageDetail> {
    const found = await this.#require(kind, name, namespace);
    const files = await this.context.store.packages.files(refOf(found));
    return {
      ...await this.#view(found, await this.context.store.packages.list(namespace, kind)),
      facts: found.facts,
      files: [...files].map(([path, file]) => ({ path, sizeBytes: sizeOfFile(file) })),
    };
  }

  /** Removes all versions of a package. Fails if a service uses any version. */
  async remove(
    kind: Kind,
    name: string,
    namespace: string,
    { by }: RequestedBy = {},
  ): Promise<void> {
    const { packages } = this.context.store;
    await this.#require(kind, name, namespace);
    const versions = (await packages.list(namespace, kind)).filter((each) => each.name === name);
    const users = await this.#usedBy({ namespace, kind, name }, versions);
    if (users.length > 0) {
      fail("AGENT_PACKAGE_USED", {
        what: `Cannot remove ${kind} "${name}"`,
        why: `It is used by ${users.map((each) => `"${each}"`).join(", ")}`,
        fix: "Delete these services first, or redeploy them without the package",
      });
    }
    for (const version of versions) await packages.remove(refOf(version));
    await this.context.recorder.record({ type: "unregistered", by, data: { kind, name } });
  }

  async #validate(
    kind: Kind,
    files: PackageFiles,
    named: string | undefined,
    namespace: string,
  ): Promise<{ name?: string; facts: JsonObject; problems: readonly Problem[] }> {
    if (kind === "plugin") {
      const manifest = manifestOf(files, "");
      await refuseUnknownContract(manifest, this.context);
      const { name, version, description } = manifest;
      const wasm = files.get(moduleFile)?.bytes;
      const module = await moduleOf(this.context, this.runtime, manifest, wasm);
      const facts = { version, ...(description !== undefined && { description }) };
      const problems = await testCall(this.context, this.runtime, manifest, module);
      return { name, facts, problems };
    }
    const entry = kind === "profile" ? profileEntry(files, named) : entryOf(files, named);
    const profiles = await this.context.profiles.of(namespace);
    const outcome = await this.context.language.validate({ files, entry, profiles });
    const name = kind === "profile" ? profileNameIn(files.get(entry)!.bytes) : undefined;
    return { name, facts: { entry }, problems: outcome.problems };
  }

  /** Returns the permissions that a plugin has gained since `before`, such as `may run (change): systemctl start *`. */
  async #gainedPermissions(files: PackageFiles, name: string, before?: PackageRef) {
    const old = before
      ? describePermissions((await this.context.catalog.read(before)).manifest)
      : [];
    return describePermissions(manifestOf(files, name)).filter((line) => !old.includes(line));
  }

  async #require(kind: Kind, name: string, namespace: string) {
    const { packages } = this.context.store;
    const current = await packages.current({ namespace, kind, name });
    const all = await packages.list(namespace, kind);
    const found = all.find((each) => each.name === name && each.digest === current?.digest);
    if (found) return found;
    fail("AGENT_PACKAGE_UNKNOWN", {
      what: `There is no ${kind} "${name}" in namespace "${namespace}"`,
      fix: didYouMean(name, all.map((each) => each.name)) ??
        message("See: ", suggest(`${kind} list`)),
    });
  }

  async #view(
    found: PackageRef & { readonly facts: JsonObject; readonly registered: string },
    all: readonly PackageRef[],
  ): Promise<PackageView> {
    const { description } = found.facts;
    return {
      ...refOf(found),
      registered: found.registered,
      ...(typeof description === "string" && { description }),
      usedBy: await this.#usedBy(found, all.filter(({ name }) => name === found.name)),
    };
  }

  /** Returns the services that use any version of a package. */
  async #usedBy(ref: PackageName, versions: readonly PackageRef[]): Promise<string[]> {
    const { catalog, store } = this.context;
    const digests = new Set(versions.map(({ digest }) => digest));
    const users: string[] = [];
    for (const service of await store.services()) {
      const sees = ref.namespace === commonNamespace || ref.namespace === service.namespace;
      const asked = sees ? await store.asked(service).listed() : undefined;
      if (asked === undefined) continue;
      const { template, plugins, profiles } = asked.spec;
      const isUsed = ref.kind === "plugin"
        ? plugins[ref.name] !== undefined &&
          digests.has(await catalog.effectiveDigest(plugins[ref.name]))
        : ref.kind === "template"
        ? template.name === ref.name && digests.has(template.digest) ||
          await this.#isSubstituteFor(service, ref)
        : pinnedRefs("profile", profiles).some((each) =>
          each.namespace === ref.namespace && each.name === ref.name
        ) || await this.#imports(template, ref);
      if (isUsed) users.push(formatServiceRef(service));
    }
    return users;
  }

  /** Whether a template substitutes for nodes of a service, which then needs the template's artifacts. */
  async #isSubstituteFor(
    service: ServiceRef,
    { namespace, name }: PackageName,
  ): Promise<boolean> {
    const graph = await this.context.store.graph(service).listed();
    return graph !== undefined &&
      substitutesIn(graph.spec.clout).some(({ ref }) =>
        ref.namespace === namespace && ref.name === name
      );
  }

  /** Whether a template mentions a profile, which a redeploy would then need. */
  async #imports(template: PackageRef, profile: PackageName): Promise<boolean> {
    const files = await this.context.store.packages.files(refOf(template)).catch((error) => {
      // After any other error, the template's imports are unknown.
      if (!isPackageMissing(error)) throw error;
    });
    return files !== undefined && mentions(files, profile.name);
  }
}

function refOf({ namespace, kind, name, digest }: PackageRef): PackageRef {
  return { namespace, kind, name, digest };
}

function profileNameIn(bytes: Uint8Array): string | undefined {
  return topLevelString(new TextDecoder().decode(bytes), "profile");
}

function profileEntry(files: PackageFiles, named: string | undefined): string {
  if (named !== undefined) return entryOf(files, named);
  const found = [...files].find(([path, { bytes }]) =>
    /\.ya?ml$/.test(path) && profileNameIn(bytes) !== undefined
  );
  if (found) return found[0];
  fail("AGENT_UPLOAD_INVALID", {
    what: "Cannot register the files as a profile",
    why: `No file has a line "profile: NAME"`,
    fix: `Add "profile: NAME" to the profile's main file`,
  });
}

function checkName(
  kind: Kind,
  name: string | undefined,
  namespace: string,
): asserts name is string {
  if (!isDnsLabel(namespace)) {
    fail("AGENT_NAME_INVALID", {
      what: `Invalid namespace name "${namespace}"`,
      fix: `Use lower-case letters, digits and "-"`,
    });
  }
  if (name !== undefined && /^[A-Za-z0-9][A-Za-z0-9._:+-]{0,127}$/.test(name)) return;
  fail("AGENT_NAME_INVALID", {
    what: name === undefined ? `The ${kind} has no name` : `Invalid ${kind} name "${name}"`,
    fix: `Name it with letters, digits, ".", ":", "+" and "-"`,
  });
}

const lookupScopes = {
  service: "instances of its service",
  namespace: "instances of every service of its namespace",
} as const;

function describePermissions(manifest: Manifest): string[] {
  return [
    ...(manifest.servedBy === undefined ? [] : [
      `is served by: ${manifest.servedBy.node} of ${formatServiceRef(manifest.servedBy.ref)}`,
    ]),
    ...manifest.commands.map(({ kind, words }) => `may run (${kind}): ${words.join(" ")}`),
    ...manifest.reads.map((path) => `may read: ${path}`),
    ...manifest.writes.map((path) => `may write: ${path}`),
    ...manifest.calls.map((plugin) => `may call plugin: ${plugin}`),
    ...manifest.reaches.map((place) => `may reach: ${place}`),
    ...(manifest.sees === undefined ? [] : [`may look up: ${lookupScopes[manifest.sees]}`]),
    ...manifest.environment.map((name) => `may set the variable: ${name}`),
  ];
}

/**
 * Calls `describe` on a plugin before registration. A failure is only a warning, because a plugin may omit that verb.
 */
async function testCall(
  { files, host, logger, options, processes, store }: ServicesContext,
  runtime: PluginRuntime,
  manifest: Manifest,
  module: PluginModule,
): Promise<readonly Problem[]> {
  const spec = await store.host(host).read();
  if (spec === undefined) return [];
  const { name } = manifest;
  const plugin = { manifest, digest: module.digest, module };
  const source = { resolve: () => Promise.resolve(plugin) };
  const { address, facts, mode, systemd } = spec;
  const invoker = new PluginInvoker(files, processes, runtime, logger, source);
  try {
    const about = { id: host, mode, systemd, address, paths: options.paths, facts };
    await invoker.call({ name }, { verb: "describe", host: about, items: [], round: 0 });
    return [];
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    const what = `Plugin "${name}" failed its test call (describe)`;
    return [{ ...error.problem, severity: "warning", what }];
  }
}

/** Returns the module of a plugin that is being registered. Fails if the module could never be called. */
async function moduleOf(
  { catalog }: ServicesContext,
  runtime: PluginRuntime,
  { limits, name, servedBy }: Manifest,
  wasm: Uint8Array = new Uint8Array(),
): Promise<PluginModule> {
  const module = { name, digest: sha256(wasm), load: () => Promise.resolve(wasm) };
  const { servers } = catalog;
  if (servedBy === undefined || servers === undefined) {
    runtime.check?.(name, wasm, limits.memoryBytesMax);
    return module;
  }
  const manifestOf = async (plugin: string, digest: string) =>
    (await catalog.find(servedBy.ref.namespace, plugin, digest)).manifest;
  await servers.check(name, servedBy, manifestOf);
  return { ...module, socket: () => servers.socketOf(servedBy) };
}
