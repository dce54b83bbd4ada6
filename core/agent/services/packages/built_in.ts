import { commonNamespace, compareStrings, type JsonObject, sameJson } from "../../../base/mod.ts";
import {
  type CurrentPackage,
  packageDigest,
  type PackageRef,
  sha256,
  type Store,
} from "../../../store/mod.ts";
import type { Embedded } from "../../runtime/context/agent_ports.ts";
import { formatEvent } from "../../runtime/context/event_text.ts";
import type { Controller } from "../../runtime/controllers/controller.ts";
import type { ServicesContext } from "../services_context.ts";
import { isBuiltIn } from "./is_built_in.ts";
import { manifestFile, manifestOf } from "./plugin_catalog.ts";
import type { PackageFiles } from "./upload.ts";
import { haveSameBuiltIns } from "./host_versions.ts";

type Registration = "waiting" | "unchanged" | "registered";

interface BuiltInPackage {
  readonly where: Omit<PackageRef, "digest">;
  readonly files: PackageFiles;
  readonly facts: JsonObject;
}

/** Returns a digest of all plugins and profiles that are built into an executable. */
export function builtInDigest(embedded: Embedded): string {
  const lines = packagesOf(embedded).map(({ where: { kind, name }, files }) =>
    `${kind} ${name} ${packageDigest(files)}`
  );
  return sha256(new TextEncoder().encode(lines.sort(compareStrings).join("\n")));
}

/** Registers the built-in packages that have changed, unless a user has registered a package of the same name. */
export async function registerBuiltIn(
  store: Pick<Store, "packages">,
  embedded: Embedded,
): Promise<readonly PackageRef[]> {
  const changed: PackageRef[] = [];
  const known = new Map(
    (await commonPackages(store)).map((each) => [`${each.kind} ${each.name}`, each]),
  );
  const plugins = calleesFirst(embedded.plugins);
  for (const { where, files, facts } of packagesOf({ ...embedded, plugins })) {
    const now = known.get(`${where.kind} ${where.name}`);
    if (now && (now.digest === packageDigest(files) || !isBuiltIn(now))) continue;
    changed.push(await store.packages.put(where, files, facts, "agent"));
  }
  return changed;
}

async function commonPackages({ packages }: Pick<Store, "packages">): Promise<CurrentPackage[]> {
  return [
    ...await packages.currents(commonNamespace, "profile"),
    ...await packages.currents(commonNamespace, "plugin"),
  ];
}

/** Registers the built-in plugins and profiles once all hosts have them, so that upgrades reach running services. */
export function builtInController(context: ServicesContext): Controller {
  // The packages that last needed no change. A full check reads every host's facts, and hashes all built-in files.
  let upToDate: readonly CurrentPackage[] | undefined;
  return {
    name: "built-in-packages",
    action: "register the plugins and profiles of this version",
    interval: { ms: 5 * 60_000 },
    async reconcile() {
      let outcome: Registration | undefined;
      if (context.options.builtIn) {
        const current = await commonPackages(context.store);
        if (!sameJson(current, upToDate)) outcome = await registerIfAllUpgraded(context);
        if (outcome === "unchanged") upToDate = current;
      }
      // Reload the catalog even if another host registered the new plugins.
      await context.catalog.refresh();
      context.catalog.isUpgradePending = outcome === "waiting";
    },
  };
}

async function registerIfAllUpgraded(
  context: ServicesContext,
): Promise<Registration> {
  const { logger, options, recorder, store } = context;
  if (!await haveSameBuiltIns(context)) return "waiting";
  const changed = await registerBuiltIn(store, await options.builtIn!.read());
  if (changed.length === 0) return "unchanged";
  const packages = changed.map(({ kind, name }) => ({ kind, name }));
  const event = { type: "registered", data: { version: options.version, packages } } as const;
  logger.log("info", formatEvent(event));
  await recorder.record(event);
  return "registered";
}

function packagesOf({ profiles, plugins }: Embedded): BuiltInPackage[] {
  return [
    ...[...profiles].map(([name, files]) => ({
      where: { namespace: commonNamespace, kind: "profile", name } as const,
      files: packageOf(files),
      facts: { entry: "profile.yaml" },
    })),
    ...[...plugins].map(([name, files]) => {
      const contents = packageOf(withoutHostChecks(files));
      const { version, description } = manifestOf(contents, name);
      return {
        where: { namespace: commonNamespace, kind: "plugin", name } as const,
        files: contents,
        facts: { version, ...(description !== undefined && { description }) },
      };
    }),
  ];
}

/**
 * Plugins are registered one at a time, and a pass can run in between. An old plugin would take the new unit text of its
 * caller for a change, and restart the program.
 */
function calleesFirst(plugins: Embedded["plugins"]): Embedded["plugins"] {
  const ordered = new Map<string, ReadonlyMap<string, Uint8Array>>();
  const visited = new Set<string>();
  const visit = (name: string): void => {
    const files = plugins.get(name);
    if (files === undefined || visited.has(name)) return;
    visited.add(name);
    manifestOf(packageOf(withoutHostChecks(files)), name).calls.forEach(visit);
    ordered.set(name, files);
  };
  [...plugins.keys()].forEach(visit);
  return ordered;
}

export function packageOf(files: ReadonlyMap<string, Uint8Array>): PackageFiles {
  return new Map([...files].map(([path, bytes]) => [path, { bytes, executable: false }]));
}

/** Older agents reject `host_checks`, the manifest's last key. Newer agents read it from their own executable. */
function withoutHostChecks(files: ReadonlyMap<string, Uint8Array>): Map<string, Uint8Array> {
  const [text] = new TextDecoder().decode(files.get(manifestFile)).split(/^host_checks:/m);
  return new Map(files).set(manifestFile, new TextEncoder().encode(text));
}
